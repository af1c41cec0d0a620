package node;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

import disk.Disks;
import etcd.EtcdProgram;
import etcd.RunningEtcd;

/** A program on a node that searches for one volume of one etcd cluster, mounts it, and keeps an etcd running on it. */
abstract class NodeProgram {

    /** On which instance the program runs, and for which etcd cluster. */
    record Assignment(String instance, String zone, String cluster, String etcd) {
    }

    /** What all programs of a practice cluster share. */
    record Shared(Disks disks, Addresses addresses, EtcdProgram etcd) {
    }

    /**
     * Between two searches for a volume, and between two looks at etcd. The real programs wait a minute and 10 s (etcd-manager
     * pkg/volumes/boot.go and pkg/etcd/etcdserver.go).
     */
    static final Duration PAUSE = Duration.ofMillis(500);

    protected final Assignment assignment;
    protected final Shared shared;
    protected final NodeLog log;
    private final NodeEc2 ec2;
    private final VolumeSearch search;
    private final Thread thread;
    private volatile boolean isOff;
    private volatile Optional<Held> held = Optional.empty();
    private Optional<RunningEtcd> process = Optional.empty();

    /** The volume that the program mounted, with the tags of that moment. The volume stays mounted while the node runs. */
    record Held(NodeEc2.Volume volume, Path folder, String etcdName) {
    }

    NodeProgram(Assignment assignment, Shared shared, NodeEc2 ec2, KopsGeneration generation, NodeLog log) {
        this.assignment = assignment;
        this.shared = shared;
        this.log = log;
        this.ec2 = ec2;
        this.search = new VolumeSearch(ec2, assignment.instance,
                generation.filters(assignment.cluster, assignment.etcd, assignment.zone), this::isWanted, log);
        this.thread = new Thread(this::run, assignment.instance + " " + assignment.etcd);
        thread.setDaemon(true);
    }

    /** What the program checks itself, after the filters. */
    abstract boolean isWanted(NodeEc2.Volume volume);

    abstract String etcdName(NodeEc2.Volume volume);

    /** How to start etcd; empty when it is not to be started yet. */
    abstract Optional<EtcdLaunch> launch(Held volume) throws IOException;

    void start() {
        thread.start();
    }

    Optional<Held> held() {
        return held;
    }

    synchronized boolean isRunning() {
        return process.filter(etcd -> etcd.handle().isAlive()).isPresent();
    }

    /** The instance stops: etcd is killed, and when this returns the volume is not mounted any more. */
    void halt() {
        isOff = true;
        synchronized (this) {
            // A mount holds this lock, so it is never interrupted: nobody would unmount half a mount.
            thread.interrupt();
        }
        try {
            thread.join();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        release();
    }

    private synchronized void release() {
        killEtcd();
        held.ifPresent(h -> {
            try {
                shared.disks.unmount(h.volume.id());
            } catch (IOException cannot) {
                log.line("unmounting " + h.volume.id() + ": " + cannot.getMessage());
            }
        });
        held = Optional.empty();
    }

    /** @throws IOException when the instance was stopped meanwhile */
    protected Held holding() throws IOException {
        return held.orElseThrow(() -> new IOException(assignment.instance + " no longer has a volume attached"));
    }

    synchronized void killEtcd() {
        process.ifPresent(RunningEtcd::close);
        process = Optional.empty();
    }

    private void run() {
        try {
            boot();
            while (!isOff) {
                if (held.isEmpty()) {
                    find();
                }
                if (held.isPresent()) {
                    keepRunning();
                }
                Thread.sleep(PAUSE.toMillis());
            }
        } catch (InterruptedException stopped) {
            log.line("the node is off");
        }
    }

    /** A machine is still booting when its instance is {@code running} already. */
    private void boot() throws InterruptedException {
        boolean running = false;
        while (!isOff && !running) {
            try {
                running = ec2.isRunning();
            } catch (IOException notYet) {
                log.line("error while booting: " + notYet.getMessage());
            }
            Thread.sleep(100);
        }
    }

    private void find() throws InterruptedException {
        try {
            Optional<NodeEc2.Volume> volume = search.look();
            if (volume.isPresent()) {
                mount(volume.get());
            } else {
                log.line("waiting for volumes");
            }
        } catch (IOException failed) {
            log.line("error while looking for volumes: " + failed.getMessage());
        }
    }

    private synchronized void mount(NodeEc2.Volume volume) throws IOException {
        if (isOff) {
            return;
        }
        Disks.Mount mount = shared.disks.mount(volume.id());
        log.line("mounted " + volume.id() + (mount.formatted() ? ", which had no file system and was formatted" : ""));
        log.line("mount point of " + volume.id() + ": " + mount.folder()); // for the ssh stub
        held = Optional.of(new Held(volume, mount.folder(), etcdName(volume)));
    }

    private synchronized void keepRunning() {
        if (isOff || isRunning()) {
            return;
        }
        process.ifPresent(ended -> log.line("etcd process exited"));
        process = Optional.empty();
        try {
            startEtcd();
        } catch (IOException cannot) {
            log.line("starting etcd: " + cannot.getMessage());
        }
    }

    /** Also called as soon as the volume has been given a cluster. */
    protected synchronized void startEtcd() throws IOException {
        Held volume = holding();
        Optional<EtcdLaunch> launch = launch(volume);
        if (launch.isPresent() && !isOff) {
            Addresses.Address own = shared.addresses.of(assignment.cluster, volume.etcdName);
            RunningEtcd started = launch.get().start(shared, own, log);
            process = Optional.of(started);
            shared.disks.writer(volume.volume.id(), started.handle());
        }
    }
}
