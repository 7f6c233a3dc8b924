/** Time between two lines of the progress in a log, ms. */
const PLAIN_LINE_MS = 5000

/** A dumb terminal, as in Emacs and some CI systems, cannot move the cursor. */
export function canRedraw(): boolean {
  return process.stderr.isTTY && process.env['TERM'] !== 'dumb'
}

/** Whether a log gets a line for the second that ends at `atMs`. */
export function hasPlainLine(atMs: number): boolean {
  return atMs % PLAIN_LINE_MS === 0
}

/** Whether the progress needs the second that ends at `atMs`. A line has the view of the second before its own. */
export function progressShows(atMs: number): boolean {
  return canRedraw() || hasPlainLine(atMs) || hasPlainLine(atMs + 1000)
}
