import { linkSync, mkdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ulid } from 'ulid'
import type { NodeOrders } from '../../shared/cluster/cluster.ts'
import { jsonIfValid } from '../../shared/if-valid.ts'
import { isAlive, thisProcess, type Owner } from './owner.ts'

/** The id under which a process takes part in clusters. */
export interface NodeId {
  id: string
  /** Releases the id for other processes. */
  release(): void
  /** Replaces the id permanently with a new one. Needed when another machine uses the same id. */
  renew(): string
  /**
   * The drain and the priority that are stored with the id. The drain is that of a node of this name. The priority holds
   * until the node is started with another one.
   */
  orders(start: Start): { atStart: NodeOrders; save(orders: NodeOrders): void }
}

/** The settings with which a process was started. */
interface Start {
  name: string
  priority: number
}

interface NodeFileOptions {
  now?: () => number
  /** The process that claims the id; tests simulate several. */
  owner?: Owner
}

/** How many processes on the same data folder can keep their ids. Further ones get a new id each time. */
const SLOTS = 16
/** An unreadable lock file is still being written, unless it is older than this, ms. */
const WRITING_MS = 5000

/**
 * Returns the id of this node. It stays the same after a restart, so that others recognise the node and do not count a
 * sentinel twice. It is stored in `<dataDir>/<kind>.json`, which only one living process uses at a time. A second
 * process on the same folder uses `<kind>-2.json`, and so has another id. If the folder is not writable, the id is new
 * at each start.
 */
export function claimNodeId(dataDir: string, kind: 'node' | 'sentinel', options: NodeFileOptions = {}): NodeId {
  const now = options.now ?? Date.now
  const owner = options.owner ?? thisProcess(now())
  try {
    mkdirSync(dataDir, { recursive: true })
    for (const path of slotsIn(dataDir, kind)) {
      const lock = `${path}.lock`
      if (take(lock, owner, now()))
        return {
          id: storedId(path) ?? newIdIn(path, now()),
          release: () => rmSync(lock, { force: true }),
          renew: () => renewed(path, now()),
          orders: (start) => ({ atStart: storedOrders(path, start), save: (given) => saveOrders(path, start, given) }),
        }
    }
  } catch {
    // The folder is full or not writable, so the node gets a new id at its next start.
  }
  return {
    id: ulid(now()),
    release: () => undefined,
    renew: () => ulid(now()),
    orders: () => ({ atStart: { drained: null, priority: null }, save: () => undefined }),
  }
}

/** The ids under which processes with this data folder have joined clusters. */
export function storedNodeIds(dataDir: string): string[] {
  return slotsIn(dataDir, 'node').flatMap((path) => storedId(path) ?? [])
}

function slotsIn(dataDir: string, kind: string): string[] {
  return Array.from({ length: SLOTS }, (_, i) => join(dataDir, i === 0 ? `${kind}.json` : `${kind}-${i + 1}.json`))
}

function storedId(path: string): string | null {
  const known = read(path) as { id?: unknown } | null
  return typeof known?.id === 'string' && /^[0-9A-Z]{26}$/.test(known.id) ? known.id : null
}

function storedOrders(path: string, { name, priority }: Start): NodeOrders {
  const stored = read(path) as { start?: Partial<Start>; orders?: Record<string, unknown> } | null
  const orders = stored?.start?.name === name ? stored.orders : undefined
  const given = stored?.start?.priority === priority ? orders?.['priority'] : null
  return { drained: orders?.['drained'] === true, priority: typeof given === 'number' ? given : null }
}

function saveOrders(path: string, start: Start, orders: NodeOrders): void {
  try {
    writeFileSync(`${path}.new`, JSON.stringify({ id: storedId(path), start, orders }))
    renameSync(`${path}.new`, path)
  } catch {
    // The folder is full or not writable, so the orders end with this process.
  }
}

/** Even if the new id cannot be saved, the node can join. At its next start it has to replace its id again. */
function renewed(path: string, now: number): string {
  try {
    return newIdIn(path, now)
  } catch {
    return ulid(now)
  }
}

function newIdIn(path: string, now: number): string {
  const id = ulid(now)
  writeFileSync(path, JSON.stringify({ id }))
  return id
}

/**
 * Takes the lock for this process. Returns false if another living process holds it. If several processes find the lock
 * of a dead process, only one of them removes it.
 */
function take(lock: string, owner: Owner, now: number): boolean {
  for (let attempt = 0; attempt < 3; attempt += 1) {
    if (create(lock, owner)) return true
    const text = textOf(lock)
    if (text === null) continue // just released
    if (isHeld(lock, text, now)) return false
    putAside(lock, text)
  }
  return false
}

function create(lock: string, owner: Owner): boolean {
  try {
    writeFileSync(lock, JSON.stringify(owner), { flag: 'wx' })
    return true
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false
    throw error
  }
}

function isHeld(lock: string, text: string, now: number): boolean {
  const owner = jsonIfValid(text) as Partial<Owner> | null | undefined
  if (typeof owner?.pid !== 'number' || typeof owner.at !== 'number') return now - modifiedAt(lock) < WRITING_MS
  return isAlive({ pid: owner.pid, ticks: owner.ticks ?? null, at: owner.at }, now)
}

/** Removes a stale lock by renaming it, which only one process can do. A newer lock moved by mistake is put back. */
function putAside(lock: string, stale: string): void {
  const aside = `${lock}.${process.pid}.${Math.random().toString(36).slice(2)}`
  try {
    renameSync(lock, aside)
    if (textOf(aside) !== stale) linkSync(aside, lock)
  } catch {
    // another process was faster
  } finally {
    rmSync(aside, { force: true })
  }
}

function modifiedAt(path: string): number {
  return statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0
}

function read(path: string): unknown {
  const text = textOf(path)
  return text === null ? null : (jsonIfValid(text) ?? null)
}

function textOf(path: string): string | null {
  try {
    return readFileSync(path, 'utf8')
  } catch {
    return null
  }
}
