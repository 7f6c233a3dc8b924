import { ipcRenderer } from 'electron'
import type { ToolbarChannel, ToolbarCommand, ToolbarState } from '../shared/contract/recording-channels.ts'

// Operates the toolbar above a recorded site. The page itself has no script, and gets no API.
const CHANNEL: ToolbarChannel = 'stampede:toolbar'
const send = (command: ToolbarCommand): void => ipcRenderer.send(CHANNEL, command)
const element = (id: string): HTMLElement => document.getElementById(id)!
const field = (): HTMLInputElement => document.querySelector('input')!

let shownAddress = ''

function show({ address, canGoBack, canGoForward, isLoading, steps, failure }: ToolbarState): void {
  const isTyping = document.hasFocus() && document.activeElement === field() && field().value !== shownAddress
  if (!isTyping) field().value = address
  shownAddress = address
  element('back').toggleAttribute('disabled', !canGoBack)
  element('forward').toggleAttribute('disabled', !canGoForward)
  element('toolbar').classList.toggle('loading', isLoading)
  element('steps').textContent = steps
  element('failure').hidden = failure === null
  element('message').textContent = failure?.message ?? ''
  element('hint').textContent = failure?.hint ?? ''
}

ipcRenderer.on(CHANNEL, (_event, state: ToolbarState | 'focus') => {
  if (state !== 'focus') return show(state)
  field().focus()
  field().select()
})
window.addEventListener('click', ({ target }) => {
  const command = (target as Element).closest('button')?.value
  if (command !== undefined) send(command as ToolbarCommand)
})
window.addEventListener('submit', (event) => {
  event.preventDefault()
  field().blur()
  send({ address: field().value })
})
window.addEventListener('keydown', ({ key, isComposing }) => {
  if (key === 'Escape' && !isComposing) field().value = shownAddress
})
