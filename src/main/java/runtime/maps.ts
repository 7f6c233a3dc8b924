import { groovyEquals, javaEquals } from './comparison.ts'
import type { Entry } from './containers.ts'
import { checkedKey, filled, HashMap, itemsOf, KeySet, TreeMap } from './containers.ts'
import { javaClass, objectType, valueType } from './dispatch.ts'
import { javaText } from './text.ts'
import type { AnyMap } from './values.ts'

function put(map: AnyMap, key: unknown, value: unknown): unknown {
  const before = map.get(key)
  map.set(checkedKey(key), value)
  return before
}

const copyOf = (map: AnyMap): AnyMap =>
  filled(map instanceof HashMap ? new HashMap() : map instanceof TreeMap ? new TreeMap() : new Map(), map)

const maps = valueType<AnyMap>('Map')
maps.java({
  'size(): int': (map) => map.size,
  'isEmpty(): boolean': (map) => map.size === 0,
  'get(Object?)': (map, key) => map.get(key),
  'getOrDefault(Object?, Object?)': (map, key, otherwise) => (map.has(key) ? map.get(key) : otherwise),
  'containsKey(Object?): boolean': (map, key) => map.has(key),
  'containsValue(Object?): boolean': (map, value) => map.values().some((other) => javaEquals(value, other)),
  'put(Object?, Object?)': put,
  'putIfAbsent(Object?, Object?)': (map, key, value) => map.get(key) ?? put(map, key, value),
  'putAll(Map): void': filled,
  'remove(Object?)': (map, key) => {
    const before = map.get(key)
    map.delete(key)
    return before
  },
  'clear(): void': (map) => map.clear(),
  'clone()': copyOf,
  'keySet(): Set': (map) => new KeySet('Set', map),
  'values(): MapView': (map) => ({ map, entries: false }),
  'entrySet(): MapView': (map) => ({ map, entries: true }),
})
maps.groovy({
  'get(Object?, Object?)': (map, key, otherwise) => (map.has(key) ? map : map.set(checkedKey(key), otherwise)).get(key),
  'getAt(Object?)': (map, key) => map.get(key),
  'putAt(Object?, Object?): void': put,
  'equals(Map): boolean': groovyEquals,
  'plus(Map): Map': (map, more) => filled(copyOf(map), more),
  'leftShift(Map): this': filled,
})

objectType<{ map: AnyMap; entries: boolean }>('MapView').java({
  'size(): int': ({ map }) => map.size,
  'toList(): List': ({ map, entries }) => (entries ? itemsOf(map) : [...map.values()]),
})
objectType<Entry>('Entry').java({
  'getKey()': ({ key }) => key,
  'getValue()': ({ value }) => value,
  'toString(): String': ({ key, value }) => `${javaText(key)}=${javaText(value)}`,
})

javaClass(['java.util.Map', 'java.util.Map.Entry'])
javaClass('java.util.HashMap', {
  'new(int=): HashMap': (capacity) => new HashMap(capacity),
  'new(Map): HashMap': (map) => filled(new HashMap(), map),
})
javaClass('java.util.LinkedHashMap', { 'new(Map=): LinkedHashMap': (map) => new Map(map) })
javaClass('java.util.TreeMap', { 'new(Map=): TreeMap': (map) => filled(new TreeMap(), map ?? []) })
