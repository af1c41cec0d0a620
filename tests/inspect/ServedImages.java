package inspect;

import disk.Disks;
import disk.NoDisks;

import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Map;

/** Disks of a practice cloud whose snapshots hold images that were taken elsewhere. */
final class ServedImages {
    private ServedImages() {}

    /**
     * @param images by the id of the cloud's snapshot, the id of the image; other snapshots are
     *     empty
     */
    static Disks of(Disks source, Map<String, String> images) {
        NoDisks none = new NoDisks();
        return (Disks)
                Proxy.newProxyInstance(
                        Disks.class.getClassLoader(),
                        new Class<?>[] {Disks.class},
                        (proxy, method, arguments) ->
                                isRead(method) && images.containsKey(arguments[0])
                                        ? read(source, method, arguments, images)
                                        : method.invoke(none, arguments));
    }

    private static boolean isRead(Method method) {
        return method.getName().equals("blocks") || method.getName().equals("block");
    }

    private static Object read(
            Disks source, Method method, Object[] arguments, Map<String, String> images)
            throws ReflectiveOperationException {
        Object[] there = arguments.clone();
        there[0] = images.get(arguments[0]);
        return method.invoke(source, there);
    }
}
