import { contextBridge, ipcRenderer } from 'electron'
import type { PromptChannel } from '../shared/contract/recording-channels.ts'

// Gives a recorded site `prompt()`, which Electron lacks. The site gets no other API.
const CHANNEL: PromptChannel = 'stampede:prompt'
const ask = (message: string, value: string): string | null =>
  ipcRenderer.sendSync(CHANNEL, message, value) as string | null

contextBridge.executeInMainWorld({
  func: (send: typeof ask) => {
    window.prompt = (message: unknown = '', value: unknown = '') => send(String(message), String(value))
  },
  args: [ask],
})
