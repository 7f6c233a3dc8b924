import { closeSync, openSync } from 'node:fs'

/** About as many descriptors as a process has open without any connection. */
const OWN_DESCRIPTORS = 64
/** Fewer users cause at most two waits, which is not worth a slower start. */
const FEWEST_CONNECTIONS = 200

/** The table never shrinks. */
let size = 0

/**
 * Makes room for so many connections in this process. Linux doubles the table of file descriptors whenever it is full.
 * In a process with threads, the call that needs the room then waits for 10 to 30 ms, and so would all users of its thread.
 */
export function growDescriptorTable(connections: number): void {
  const wanted = 2 ** Math.ceil(Math.log2(connections + OWN_DESCRIPTORS))
  if (process.platform !== 'linux' || connections < FEWEST_CONNECTIONS || wanted <= size) return
  size = wanted
  // A restricted process may read its working directory.
  const path = process.permission === undefined ? '/dev/null' : '.'
  const opened: number[] = []
  try {
    while ((opened.at(-1) ?? 0) < wanted / 2) opened.push(openSync(path, 'r'))
  } catch {
    // The limit of open files is reached, so the table is as large as it can get.
  }
  for (const descriptor of opened) closeSync(descriptor)
}
