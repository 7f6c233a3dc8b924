// Replaces webContents.debugger: a DevTools session of a page in Chromium.
import { EventEmitter } from 'node:events'
import { lifecycle } from './app.js'

export class Debugger extends EventEmitter {
  /** Resolves to the id of the session. Commands wait for it. */
  session = null
  /** The session of the page, and those of its frames and workers. */
  known = new Set()

  constructor(window) {
    super()
    this.window = window
  }

  isAttached() {
    return this.session !== null
  }

  attach() {
    if (this.isAttached()) throw new TypeError('Debugger is already attached to the target')
    this.session = this.connect()
    this.window.once('closed', () => this.detach())
  }

  detach() {
    if (!this.isAttached()) return
    this.session = null
    this.stopListening?.()
    this.emit('detach', {}, 'target closed')
  }

  async connect() {
    await this.window.open
    const { chromium } = lifecycle
    const { sessionId } = await chromium.send('Target.attachToTarget', { targetId: this.window.target, flatten: true })
    this.known.add(sessionId)
    this.stopListening = chromium.on((message) => this.receive(message, sessionId))
    return sessionId
  }

  receive({ method, params, sessionId }, own) {
    if (!this.known.has(sessionId)) return
    if (method === 'Target.attachedToTarget') this.known.add(params.sessionId)
    this.emit('message', {}, method, params, sessionId === own ? '' : sessionId)
  }

  async sendCommand(method, params = {}, sessionId) {
    if (sessionId === '') throw new Error('Empty session id is not allowed')
    if (!this.isAttached()) throw new Error('No target available')
    const own = await this.session
    if (this.window.options.target === undefined) await this.window.firstLoad.promise
    return lifecycle.chromium.send(method, params, sessionId ?? own)
  }
}
