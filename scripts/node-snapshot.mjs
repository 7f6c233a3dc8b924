// The official builds of Node contain a start-up snapshot. Those of conda-forge do not: they compile their own modules
// again in each process, which adds about a third to the CPU time that a run needs to start. For them, this module
// creates the snapshot.
import { spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, realpathSync, renameSync, statSync } from 'node:fs'
import { devNull } from 'node:os'
import { dirname, join } from 'node:path'
import { root } from './process.mjs'

const commands = new Map()

/** The program and the flags that start this Node with a snapshot, if that is possible. */
export function nodeCommand(node = process.execPath) {
  if (!commands.has(node)) {
    const snapshot = snapshotOf(node)
    commands.set(node, snapshot === null ? [node] : [node, `--snapshot-blob=${snapshot}`])
  }
  return commands.get(node)
}

/** The file of the snapshot; null if Node has its own, or cannot create one. */
function snapshotOf(node) {
  const file = join(root, 'node_modules', '.cache', `node-${buildOf(node)}.blob`)
  if (existsSync(file)) return file
  const { stdout } = spawnSync(node, ['-p', 'process.config.variables.node_use_node_snapshot'], { encoding: 'utf8' })
  if (stdout?.trim() !== 'false') return null
  // Writes to a temporary file first, so that processes that run at the same time never see a partial snapshot.
  const draft = `${file}.${process.pid}`
  mkdirSync(dirname(file), { recursive: true })
  if (spawnSync(node, [`--snapshot-blob=${draft}`, '--build-snapshot', devNull]).status !== 0) return null
  renameSync(draft, file)
  return file
}

/** A snapshot only works with the build of Node that has created it. */
function buildOf(node) {
  const { mtimeMs, size } = statSync(node)
  return createHash('sha256')
    .update(`${realpathSync(node)} ${mtimeMs} ${size}`)
    .digest('hex')
    .slice(0, 12)
}
