/**
 * The IPC channels of the windows of a recording. They are only types, and each use repeats the name, because sandboxed
 * preload scripts cannot load a module that they share.
 */

/** A dialog sends the fields of its form, or null for Cancel. */
export type FormChannel = 'stampede:form'

/** The toolbar sends a {@link ToolbarCommand}, and receives its {@link ToolbarState} or `'focus'` for the address. */
export type ToolbarChannel = 'stampede:toolbar'

/** A site sends the name of the function and its arguments. It waits for the entered text, or null for Cancel. */
export type PromptChannel = 'stampede:prompt'
export type PromptKind = 'alert' | 'confirm' | 'prompt'

export type ToolbarCommand = 'back' | 'forward' | 'reload' | 'stop' | { address: string }

export interface ToolbarState {
  address: string
  canGoBack: boolean
  canGoForward: boolean
  isLoading: boolean
  /** How many steps have been recorded, as a text. */
  steps: string
  /** Shown in place of the site. */
  failure: { message: string; hint: string } | null
}
