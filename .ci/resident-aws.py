"""Runs the real AWS CLI in a fork of a process that has already loaded it.

The CLI spends over a second of CPU on loading itself, and the runbooks call it thousands of times in a full test run. Only its
modules and parsed data files are shared. Each call has its own arguments, environment, folder, streams and settings.

The first call starts the server, which exits when it has been idle for a while. .ci/tools puts this on the PATH as `aws`.
"""
import _socket  # the module socket would double the time of a call
import marshal
import os
import sys

FOLDER = os.path.dirname(os.path.abspath(__file__))
PLAIN_CLI = os.path.join(os.path.dirname(sys.executable), "aws")
IDLE_SECONDS = 120
STREAMS = (0, 1, 2)
SERVER_ENVIRONMENT = {"AWS_CONFIG_FILE": os.devnull, "AWS_SHARED_CREDENTIALS_FILE": os.devnull, "AWS_EC2_METADATA_DISABLED": "true"}


def address():
    """The path of a socket must be short, so it is given relative to an open folder."""
    return "/proc/self/fd/%d/socket" % os.open(FOLDER, os.O_RDONLY)


def endpoint_option():
    """Debian's AWS CLI is older than 2.13. It ignores AWS_ENDPOINT_URL, and would send a test's calls to AWS."""
    is_needed = PLAIN_CLI == "/usr/bin/aws" and not any(word.startswith("--endpoint-url") for word in sys.argv)
    return ["--endpoint-url=" + os.environ["AWS_ENDPOINT_URL"]] if is_needed and "AWS_ENDPOINT_URL" in os.environ else []


def call():
    sys.argv += endpoint_option()
    # A pager or a prompt needs the caller's terminal.
    if not os.path.isdir("/proc/self/fd") or any(os.isatty(stream) for stream in STREAMS):
        run_plain_cli()
    server = _socket.socket(_socket.AF_UNIX)
    umask = os.umask(0o077)
    os.umask(umask)
    try:
        server.connect(address())
        descriptors = b"".join(stream.to_bytes(4, sys.byteorder) for stream in STREAMS)
        server.sendmsg([b"."], [(_socket.SOL_SOCKET, _socket.SCM_RIGHTS, descriptors)])
        server.recv(1)[0]  # a server that is exiting closes the connection instead
    except (OSError, IndexError):
        start_server()
        run_plain_cli()
    server.sendall(marshal.dumps((sys.argv[1:], dict(os.environ), os.getcwd(), umask)))
    code = server.recv(1)
    os._exit(code[0] if code else 255)


def run_plain_cli():
    os.execv(PLAIN_CLI, [PLAIN_CLI] + sys.argv[1:])


def start_server():
    import subprocess

    subprocess.Popen([sys.executable, "-I", os.path.abspath(__file__), "--serve"], cwd="/", env=SERVER_ENVIRONMENT,
                     start_new_session=True, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)


def serve():
    import fcntl
    import gc
    import signal
    import socket

    lock = os.open(os.path.join(FOLDER, "lock"), os.O_CREAT | os.O_WRONLY)
    fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)  # fails if there is a server already
    load_cli()
    gc.disable()  # a collection in a fork would copy every page
    signal.signal(signal.SIGCHLD, signal.SIG_IGN)
    os.umask(0o077)
    path = address()
    if os.path.exists(path):
        os.remove(path)
    listener = socket.create_server(path, family=socket.AF_UNIX)
    listener.settimeout(IDLE_SECONDS)
    while True:
        with listener.accept()[0] as caller:
            if os.fork() == 0:
                os.close(lock)
                listener.close()
                signal.signal(signal.SIGCHLD, signal.SIG_DFL)
                answer(caller)


def load_cli():
    import awscli.clidriver
    import awscrt.io
    from botocore.loaders import JSONFileLoader, Loader

    awscrt.io.init_logging = lambda *arguments: None  # it starts a thread, for which a fork would wait for ever
    for kind, name in [(JSONFileLoader, "load_file"), (Loader, "list_available_services")]:
        setattr(kind, name, shared(getattr(kind, name)))
    driver = awscli.clidriver.create_clidriver()
    driver.main(["ec2", "describe-volumes", "--generate-cli-skeleton"])  # makes no request
    for service in "ec2", "autoscaling", "s3", "sts":
        driver.session.create_client(service, "eu-central-1", aws_access_key_id="none", aws_secret_access_key="none")


def shared(method):
    """Keeps the results of a method for all instances of its class."""
    results = {}

    def remembering(self, *arguments, **options):
        key = (arguments, tuple(options.items()))
        if key not in results:
            results[key] = method(self, *arguments, **options)
        return results[key]

    return remembering


def answer(caller):
    import socket
    import threading
    import traceback

    import awscli.clidriver

    code = 255
    try:
        for received, stream in zip(socket.recv_fds(caller, 1, len(STREAMS))[1], STREAMS):
            os.dup2(received, stream)
            os.close(received)
        caller.send(b".")
        sys.argv[1:], environment, folder, umask = marshal.load(caller.makefile("rb"))
        for name in SERVER_ENVIRONMENT:
            del os.environ[name]
        os.environ.update(environment)
        os.chdir(folder)
        os.umask(umask)
        # The streams of the server are /dev/null, which is seekable. A pipe is not.
        sys.stdin, sys.stdout, sys.stderr = open(0), open(1, "w"), open(2, "w", buffering=1)
        threading.Thread(target=exit_with, args=[caller], daemon=True).start()
        try:
            code = awscli.clidriver.main()
        except SystemExit as end:
            code = end.code or 0
        sys.stdout.flush()
        sys.stderr.flush()
        for stream in STREAMS:
            os.close(stream)
    except Exception:
        os.write(2, traceback.format_exc().encode())
    finally:
        try:
            caller.send(bytes([code]))
        finally:
            os._exit(0)


def exit_with(caller):
    """Tests kill commands, which must then make no further call."""
    caller.recv(1)
    os._exit(0)


if sys.argv[1:] == ["--serve"]:
    serve()
else:
    call()
