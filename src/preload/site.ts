import { contextBridge, ipcRenderer } from 'electron'
import type { PromptChannel, PromptKind } from '../shared/contract/recording-channels.ts'

// Shows the dialogs of a recorded site. Electron lacks `prompt()`, and leaves the others open when their window closes.
// The site gets no other API.
const CHANNEL: PromptChannel = 'stampede:prompt'
const ask = (kind: PromptKind, message: string, value = ''): string | null =>
  ipcRenderer.sendSync(CHANNEL, { kind, message, value }) as string | null

contextBridge.executeInMainWorld({
  func: (send: typeof ask) => {
    window.alert = (message: unknown = '') => void send('alert', String(message))
    window.confirm = (message: unknown = '') => send('confirm', String(message)) !== null
    window.prompt = (message: unknown = '', value: unknown = '') => send('prompt', String(message), String(value))
  },
  args: [ask],
})
