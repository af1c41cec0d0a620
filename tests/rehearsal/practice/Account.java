package practice;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;

import disk.Disks;

/** What the account holds now; a {@link World} is what it held at the start. One request at a time may change it. */
final class Account {

    /** Whose world it is. An access key of 12 digits belongs to the account of that number, as on LocalStack. */
    static final String ID = "123456789012";

    final String id;
    final String region;
    /** Every account of the cloud by its number, each as the region that was asked first. */
    private final Map<String, Account> accounts;
    /** The accounts that may copy a snapshot, by its id. */
    final Map<String, Set<String>> shares = new TreeMap<>();
    /** The same account in its other regions. Each is empty until a call makes something there. */
    final Map<String, Account> regions;
    final Settings settings;
    final DueChanges dueChanges = new DueChanges();
    final ResourceStore<World.Volume> volumes = new ResourceStore<>(Kind.VOLUME, World.Volume::tags, World.Volume::tags);
    final ResourceStore<World.Instance> instances =
            new ResourceStore<>(Kind.INSTANCE, World.Instance::tags, World.Instance::tags);
    final ResourceStore<Snapshots.Taken> snapshots =
            new ResourceStore<Snapshots.Taken>(Kind.SNAPSHOT, taken -> taken.first().tags(), Snapshots.Taken::tags)
                    .keeps("volume-id", taken -> taken.first().volumeId());
    final Attachments attachments = new Attachments(this);
    final Initializations initializations = new Initializations();
    final Locks locks = new Locks(this);
    final VolumeFailures failures = new VolumeFailures(this);
    final Images images = new Images(this);
    final RecycleBin recycleBin = new RecycleBin(this);
    final ClientTokens tokens = new ClientTokens();
    final Access access;
    private final Access.Rules rules;
    final PrivateAddresses addresses;
    Workloads workloads = Workloads.NONE;
    /** These instances fail their status checks, in addition to those of the settings. */
    Set<String> impaired = Set.of();
    Optional<NewSnapshots> newSnapshots = Optional.empty();
    final Map<String, String> keyStates = new TreeMap<>();
    final Set<String> deniedSnapshots = new HashSet<>();
    /** Each entry is a zone, a space and a volume type. */
    final Set<String> withoutCapacity = new HashSet<>();

    private final Map<Kind, SplittableRandom> ids = new EnumMap<>(Kind.class);
    private final Set<String> made = new TreeSet<>();

    /** A change of the bytes of volumes or snapshots. */
    @FunctionalInterface
    interface DiskChange {
        void apply(Disks disks) throws IOException;
    }

    Account(World world, Settings settings) throws IOException {
        this(world, settings, ID, new TreeMap<>(), new TreeMap<>(), new Access.Rules());
    }

    private Account(World world, Settings settings, String id, Map<String, Account> accounts, Map<String, Account> regions,
                    Access.Rules rules) throws IOException {
        this.id = id;
        this.accounts = accounts;
        accounts.putIfAbsent(id, this);
        this.region = world.region();
        this.regions = regions;
        this.rules = rules;
        this.access = new Access(this, rules);
        this.addresses = new PrivateAddresses(region);
        this.settings = settings;
        Instant started = settings.clock().now();
        for (Kind kind : Kind.values()) {
            ids.put(kind, new SplittableRandom(kind.prefix.hashCode() + (regions.isEmpty() ? 0 : region.hashCode())
                    + id.hashCode() - ID.hashCode()));
        }
        regions.put(region, this);
        world.instances().forEach(i -> instances.put(i.id(), i, started));
        for (World.Volume v : world.volumes()) {
            settings.disks().blank(v.id(), v.sizeGib());
            volumes.put(v.id(), v, started);
            attachments.start(v);
            if (v.state().equals("creating")) {
                Instant from = v.createdAt().isAfter(started) ? v.createdAt() : started;
                dueChanges.at(from.plus(settings.volumeCreating()), () -> available(v.id()));
            }
        }
        for (World.Snapshot s : world.snapshots()) {
            settings.disks().blank(s.id(), s.sizeGib());
            snapshots.put(s.id(), Snapshots.Taken.from(s, started, settings), started);
        }
    }

    void replaceResources(World world, Instant now) {
        instances.all().forEach(instance -> instances.remove(instance.id()));
        for (World.Volume volume : volumes.all()) {
            attachments.release(volume.id());
            volumes.remove(volume.id());
        }
        world.instances().forEach(instance -> instances.put(instance.id(), instance, now));
        for (World.Volume volume : world.volumes()) {
            volumes.put(volume.id(), volume, now);
            attachments.start(volume);
        }
    }

    Account in(String other) {
        Account there = regions.get(other);
        return there != null ? there : made(id, other, regions);
    }

    /** The account that an access key belongs to. */
    Account of(String accessKey) {
        Account there = accounts.get(accessKey.matches("[0-9]{12}") ? accessKey : ID);
        return there != null ? there : made(accessKey, region, new TreeMap<>());
    }

    private Account made(String number, String where, Map<String, Account> beside) {
        try {
            return new Account(World.empty(where, "nothing", where), settings, number, accounts, beside, rules);
        } catch (IOException failed) {
            throw new UncheckedIOException("cannot create the region " + where, failed);
        }
    }

    /** The snapshots of this region that other accounts share with this one, each with its account. */
    Map<String, Account> shared() {
        Map<String, Account> shared = new TreeMap<>();
        accounts.values().stream().filter(other -> !other.id.equals(id)).flatMap(other -> other.regions.values().stream())
                .filter(other -> other.region.equals(region)).forEach(other -> other.shares.forEach((snapshot, with) -> {
                    if (with.contains(id) && other.snapshots.find(snapshot).isPresent()) {
                        shared.put(snapshot, other);
                    }
                }));
        return shared;
    }

    /** Makes every change that is due by now. */
    void advanceTo(Instant now) {
        for (Account each : accounts.values().stream().flatMap(a -> a.regions.values().stream()).toList()) {
            each.dueChanges.advanceTo(now);
            each.attachments.advanceTo(now);
        }
    }

    String keyState(String arn) {
        return keyStates.getOrDefault(arn, settings.keyState(arn));
    }

    void available(String volume) {
        volumes.change(volume, v -> v.state().equals("creating") ? v.state("available") : v);
    }

    /** False for a volume that is attached to an instance outside the world: nobody here knows the root of that instance. */
    boolean isRoot(World.Volume volume) {
        return instances.find(volume.attachedTo()).filter(i -> i.rootDevice().equals(volume.device())).isPresent();
    }

    /** A new id, the same on every run. An id that the world holds already is left out: an earlier cloud may have made it. */
    String newId(Kind kind) {
        String id;
        do {
            id = String.format("%s0%016x", kind.prefix, ids.get(kind).nextLong());
        } while (volumes.find(id).isPresent() || instances.find(id).isPresent() || snapshots.find(id).isPresent());
        made.add(id);
        return id;
    }

    void disks(DiskChange change) {
        try {
            change.apply(settings.disks());
        } catch (IOException failed) {
            throw Ec2Error.of(500, "InternalError", "Simulator disk error: " + failed.getMessage());
        }
    }

    /**
     * What calls made since the start and nothing uses now, a line each. An instance with a data volume is in use, and so is
     * a volume that is attached.
     */
    List<String> leftBehind(Instant now) {
        List<String> left = new ArrayList<>();
        for (String id : made) {
            instances.find(id).filter(i -> !Set.of("shutting-down", "terminated").contains(i.state()))
                    .filter(i -> volumes.all().stream().noneMatch(v -> v.attachedTo().equals(id) && !isRoot(v)))
                    .ifPresent(i -> left.add("instance " + id + " is " + i.state()));
            snapshots.find(id).map(taken -> taken.at(now).state()).filter(state -> !state.equals("completed"))
                    .ifPresent(state -> left.add("snapshot " + id + " is " + state));
            volumes.find(id).filter(v -> v.attachedTo().isEmpty() && !v.state().equals("deleting"))
                    .ifPresent(v -> left.add("volume " + id + " is " + v.state() + " and not attached"));
        }
        return left;
    }
}
