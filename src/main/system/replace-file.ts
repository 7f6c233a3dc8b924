import { randomUUID } from 'node:crypto'
import fs from 'node:fs'
import { basename, dirname, join } from 'node:path'

/** Windows gives these errors while another program, such as a virus scanner, has the file open. */
const IN_USE = ['EPERM', 'EBUSY', 'EACCES']
const RETRY_AFTER_MS = [10, 20, 40, 80, 160]

/**
 * Writes a file so that other programs see the old content or the new one, never a part, and so that a full disk does
 * not destroy it. An existing file keeps its permissions, and a link stays a link. Throws the errors of `node:fs`.
 */
export function replaceFile(path: string, content: string | Uint8Array, mode = 0o666): void {
  const former = fs.statSync(path, { throwIfNoEntry: false })
  if (former?.isFile() === false) return fs.writeFileSync(path, content)
  const target = former === undefined ? path : fs.realpathSync.native(path)
  const fresh = join(dirname(target), `.${basename(target).slice(0, 60)}.${randomUUID()}.tmp`)
  try {
    if (former !== undefined) fs.accessSync(target, fs.constants.W_OK)
    fs.writeFileSync(fresh, content, { flag: 'wx', mode: former?.mode ?? mode, flush: true })
    if (former !== undefined) fs.chmodSync(fresh, former.mode)
    rename(fresh, target)
  } catch (error) {
    if (fs.existsSync(fresh)) fs.rmSync(fresh)
    throw error
  }
}

function rename(from: string, to: string): void {
  for (const ms of RETRY_AFTER_MS)
    try {
      return fs.renameSync(from, to)
    } catch (error) {
      if (!IN_USE.includes((error as NodeJS.ErrnoException).code ?? '')) throw error
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms)
    }
  fs.renameSync(from, to)
}
