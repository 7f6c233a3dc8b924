import type { Input } from 'electron'

export type KeyCommand = 'back' | 'forward' | 'reload' | 'address' | 'close'

const EVERYWHERE: Record<string, KeyCommand> = {
  f5: 'reload',
  'mod+f5': 'reload',
  'mod+r': 'reload',
  'mod+l': 'address',
  'mod+w': 'close',
  browserback: 'back',
  browserforward: 'forward',
  browserrefresh: 'reload',
}
/** There, Alt with an arrow moves the cursor by a word. */
const ON_MAC: Record<string, KeyCommand> = { ...EVERYWHERE, 'mod+[': 'back', 'mod+]': 'forward' }
const ELSEWHERE: Record<string, KeyCommand> = {
  ...EVERYWHERE,
  'alt+arrowleft': 'back',
  'alt+arrowright': 'forward',
  'alt+d': 'address',
}

/** What a key does in the browsers of this system. Undefined for keys that belong to the page. */
export function commandOfKey(
  { type, key, control, meta, alt, shift }: Pick<Input, 'type' | 'key' | 'control' | 'meta' | 'alt' | 'shift'>,
  isMac: boolean,
): KeyCommand | undefined {
  const pressed = `${(isMac ? meta : control) ? 'mod+' : ''}${alt ? 'alt+' : ''}${key.toLowerCase()}`
  const command = (isMac ? ON_MAC : ELSEWHERE)[pressed]
  return type === 'keyDown' && (!shift || command === 'reload') ? command : undefined
}
