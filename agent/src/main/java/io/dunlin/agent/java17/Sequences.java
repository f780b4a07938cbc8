package io.dunlin.agent.java17;

import java.util.AbstractList;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.SequencedCollection;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Sequenced collections, and the other additions to the collections of {@code java.util}. */
@SuppressWarnings("NonApiType") // The signatures are those of the originals.
public final class Sequences {
    private Sequences() {}

    @Replaces(SequencedCollection.class)
    public static <E> E getFirst(SequencedCollection<E> elements) {
        return elements.iterator().next();
    }

    /** Allocates no iterator, because the data path may call it. */
    @Replaces(List.class)
    public static <E> E getFirst(List<E> list) {
        return list.get(firstIndex(list));
    }

    @Replaces(List.class)
    public static <E> E getLast(List<E> list) {
        return list.get(lastIndex(list));
    }

    @Replaces(List.class)
    public static <E> void addFirst(List<E> list, E element) {
        list.add(0, element);
    }

    @Replaces(List.class)
    public static <E> void addLast(List<E> list, E element) {
        list.add(element);
    }

    /** Unlike the original, it does not reject a sorted set. */
    @Replaces(SequencedSet.class)
    public static <E> void addLast(SequencedSet<E> set, E element) {
        set.remove(element);
        set.add(element);
    }

    @Replaces(SequencedCollection.class)
    public static <E> E removeFirst(SequencedCollection<E> elements) {
        Iterator<E> iterator = elements.iterator();
        E first = iterator.next();
        iterator.remove();
        return first;
    }

    @Replaces(List.class)
    public static <E> E removeLast(List<E> list) {
        return list.remove(lastIndex(list));
    }

    /** Returns a view that is read-only, unlike the original. */
    @Replaces(List.class)
    public static <E> List<E> reversed(List<E> list) {
        return new AbstractList<>() {
            @Override
            public E get(int index) {
                return list.get(list.size() - 1 - index);
            }

            @Override
            public int size() {
                return list.size();
            }
        };
    }

    /** Returns a read-only copy, where the original returns a view. */
    @Replaces(SequencedMap.class)
    public static <K, V> Map<K, V> reversed(SequencedMap<K, V> map) {
        var copy = new LinkedHashMap<K, V>();
        reversed(new ArrayList<>(map.entrySet())).forEach(entry -> copy.put(entry.getKey(), entry.getValue()));
        return Collections.unmodifiableMap(copy);
    }

    @Replaces(SequencedMap.class)
    public static <K, V> Map.@Nullable Entry<K, V> firstEntry(SequencedMap<K, V> map) {
        return map.isEmpty()
                ? null
                : new AbstractMap.SimpleImmutableEntry<>(
                        map.entrySet().iterator().next());
    }

    @Replaces(SequencedMap.class)
    public static <K, V> Map.@Nullable Entry<K, V> pollFirstEntry(SequencedMap<K, V> map) {
        Map.Entry<K, V> first = firstEntry(map);
        if (first != null) {
            map.remove(first.getKey());
        }
        return first;
    }

    /** Unlike the original, it does not reject a sorted map. */
    @Replaces(SequencedMap.class)
    public static <K, V> @Nullable V putLast(SequencedMap<K, V> map, K key, V value) {
        V previous = map.remove(key);
        map.put(key, value);
        return previous;
    }

    @Replaces(SequencedMap.class)
    public static <K, V> Collection<V> sequencedValues(SequencedMap<K, V> map) {
        return map.values();
    }

    @Replaces(Collections.class)
    public static void shuffle(List<?> list, RandomGenerator random) {
        for (int size = list.size(); size > 1; size--) {
            Collections.swap(list, size - 1, random.nextInt(size));
        }
    }

    @Replaces(HashMap.class)
    public static <K, V> HashMap<K, V> newHashMap(int size) {
        return new HashMap<>(capacityFor(size));
    }

    @Replaces(HashSet.class)
    public static <E> HashSet<E> newHashSet(int size) {
        return new HashSet<>(capacityFor(size));
    }

    private static int capacityFor(int size) {
        return (int) Math.ceil(size / 0.75);
    }

    private static int firstIndex(List<?> list) {
        if (list.isEmpty()) {
            throw new NoSuchElementException();
        }
        return 0;
    }

    private static int lastIndex(List<?> list) {
        return firstIndex(list) + list.size() - 1;
    }
}
