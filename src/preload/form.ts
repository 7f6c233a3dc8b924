import { ipcRenderer } from 'electron'
import type { FormChannel } from '../shared/contract/recording-channels.ts'

// Sends the form of a dialog. The page itself has no script, and gets no API.
const CHANNEL: FormChannel = 'stampede:form'
const cancel = (): void => ipcRenderer.send(CHANNEL, null)

window.addEventListener('DOMContentLoaded', () => {
  document.querySelector<HTMLElement>('input, [type=submit]')?.focus()
  document.querySelector('input')?.select()
})
window.addEventListener('submit', (event) => {
  event.preventDefault()
  ipcRenderer.send(CHANNEL, Object.fromEntries(new FormData(event.target as HTMLFormElement)))
})
window.addEventListener('reset', cancel)
window.addEventListener('keydown', ({ key, isComposing }) => {
  if (key === 'Escape' && !isComposing) cancel()
})
