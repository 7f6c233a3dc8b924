// Defines which modules the build joins, so that a run loads a few files before its first request instead of a hundred.
import { existsSync, realpathSync } from 'node:fs'
import { resolve } from 'node:path'
import { normalizePath, type Rolldown } from 'vite'

/**
 * These modules are not joined. Those that scripts use too go into `user-parts`, because other tasks must not load the
 * file for scripts.
 */
const OWN_FILES = ''

/**
 * The modules of each output file. Their static imports are included, unless an earlier file contains them. The ticker
 * thread has its own file, because it shares little with the others and loading theirs would cost it 8 MB. The process
 * for scripts loads in half the time without the files of the command line, so the few modules that both need are in
 * `process-parts`.
 */
const FILES: Record<string, string[]> = {
  'ticker-parts': ['engine/ticker-thread.ts'],
  // The request log uses `decorated`. A thread that executes a script could not load it from `app-parts`.
  'engine-parts': ['engine/engine-thread.ts', 'engine/transport/http1/http1-lane.ts', '../shared/decorated.ts'],
  'process-parts': [
    'engine/process/child-main.ts',
    '../shared/messages/en/script.ts',
    '../shared/task/thresholds/threshold-parser.ts',
    // Tasks with Digest or NTLM share these with scripts. A file of their own would load `node:crypto` for every script.
    'auth/digest-nonce.ts',
    'auth/md4.ts',
  ],
  'command-parts': ['cli/program.ts', 'cli/commands/run.ts', 'ahead.ts', '../shared/results/manual-links.ts'],
  'app-parts': ['app/app.ts', 'cli/output/progress.ts'],
  [OWN_FILES]: [
    'engine/iteration/recorders/iteration-recorder.ts',
    'engine/iteration/socket-lane.ts',
    'engine/threads/thread-log.ts',
    'engine/transport/grpc-lane.ts',
    'engine/code/lane/coded-steps.ts',
    'engine/iteration/recorders/code-recorder.ts',
    'engine/iteration/flow/flow-waits.ts',
    'engine/script/limited-log.ts',
    'engine/try/once-thread.ts',
    'engine/try/try-steps.ts',
  ],
  'script-parts': [
    'engine/script/call-script.ts',
    'engine/script/preload.ts',
    'engine/initial-users.ts',
    'script/load/read-modules.ts',
    'script/load/required-modules.ts',
    'script/load/shared-traces.ts',
  ],
  // What the node needs for a restricted process. Tasks with code must not load the files for scripts with it.
  'starting-parts': ['engine/process/node-engine.ts'],
  // What the node needs for a script.
  'reading-parts': ['task-files/scripts/script.ts', 'report/k6-data.ts', 'cli/output/script-summary.ts'],
  'summary-parts': ['cli/output/summary.ts'],
}

const FOR_SCRIPTS = [OWN_FILES, 'script-parts']
const FOR_COMMANDS = ['command-parts', 'app-parts']
const IMPORTS = ['imports', '../shared/imports'].map(idOf)

/** The ids of modules are real paths, with slashes on every system. */
function idOf(path: string): string {
  return normalizePath(realpathSync.native(resolve('src/main', path)))
}

/** A group for the option `codeSplitting` of the bundler. Throws if a module was moved and is not found any more. */
export function startChunks(): Rolldown.CodeSplittingGroup {
  const missing = Object.values(FILES)
    .flat()
    .filter((path) => !existsSync(resolve('src/main', path)))
  if (missing.length > 0)
    throw new Error(`scripts/start-chunks.ts names modules that do not exist: ${missing.join(', ')}`)
  let files: Map<string, string> | null = null
  return { name: (id, graph) => (files ??= assign(graph)).get(id) || null, includeDependenciesRecursively: false }
}

function assign(graph: Rolldown.ChunkingContext): Map<string, string> {
  const files = new Map<string, string>()
  for (const [file, roots] of Object.entries(FILES)) {
    const waiting = roots.map(idOf)
    for (const id of waiting) {
      const module = graph.getModuleInfo(id)
      const place = placeOf(id, file, files.get(id))
      if (module === null || place === null) continue
      // An entry file stays separate, because importing it would start it.
      if (!module.isEntry) files.set(id, place)
      waiting.push(...module.importedIds)
    }
  }
  const filled = new Set(files.values())
  const empty = Object.keys(FILES).filter((file) => !filled.has(file))
  if (empty.length > 0) throw new Error(`scripts/start-chunks.ts found no module for: ${empty.join(', ')}`)
  return files
}

/** Where a module goes that `file` needs. Null: it stays where it is. */
function placeOf(id: string, file: string, earlier: string | undefined): string | null {
  // The thread for imports must not load the app with these.
  if (earlier === undefined)
    return file === 'reading-parts' && IMPORTS.some((folder) => normalizePath(id).startsWith(folder)) ? null : file
  if (FOR_SCRIPTS.includes(file) && FOR_COMMANDS.includes(earlier)) return 'process-parts'
  return file === 'script-parts' && earlier === OWN_FILES ? 'user-parts' : null
}
