/** Null while no mouse button is down. */
let waiting: (() => void)[] | null = null

function release(): void {
  for (const change of waiting ?? []) change()
  waiting = null
}

if (typeof Window !== 'undefined') {
  addEventListener('mousedown', () => (waiting ??= []), true)
  for (const type of ['mouseup', 'dragend', 'contextmenu', 'keydown']) addEventListener(type, release, true)
}

/** Delays a change of the layout while a mouse button is down. If its target moved away, the click would be lost. */
export function afterClick(change: () => void): void {
  if (waiting === null) change()
  else waiting.push(change)
}
