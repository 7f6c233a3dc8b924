import * as fc from 'fast-check'
import { createTexts } from '../../../src/renderer/src/locales/use-text.ts'
import { AppError } from '../../../src/shared/errors.ts'
import { Browser, Page, Storage, type Evaluate, type Network } from './browser.ts'
import {
  commandOf,
  editForms,
  editText,
  marker,
  markersIn,
  postmanEnvironmentOf,
  secret,
  secretName,
  secretsIn,
  taskOf,
  TOKEN,
  type Edit,
} from './edits.ts'
import type { Kind, Place, Stored } from './places.ts'
import type { Screen } from './screens.ts'

const TEXTS = createTexts('en')

/** It begins with the owner of its browser, `user` or `colleague`. A tab is opened when it is first used. */
type TabName = string

export type Step =
  | { do: 'forms' | 'yaml'; in: TabName; edit: Edit }
  | { do: 'api' | 'file'; edit: Edit }
  /** `leave` goes to another screen and back. `reopen` closes the tab and opens a new one. */
  | { do: 'look' | 'paste' | 'import' | 'undo' | 'redo' | 'discard' | 'reload' | 'reopen' | 'leave'; in: TabName }
  /** Gives the last secret that was added another name. */
  | { do: 'rename'; in: TabName }
  /** Saves happen only in `wait`, and events arrive only in `news`, so that they come in any order. */
  | { do: 'wait' | 'news' | 'deliver'; in: TabName }
  | { do: 'network'; in: TabName; is: Network }
  | { do: 'choose'; in: TabName; side: 'mine' | 'theirs' }
  /** In a `pause`, every tab saves and gets the news. */
  | { do: 'pause' | 'restart' }

const weighted = <T>(...all: [number, fc.Arbitrary<unknown>][]) =>
  fc.oneof(
    ...all.filter(([weight]) => weight > 0).map(([weight, arbitrary]) => ({ weight, arbitrary })),
  ) as fc.Arbitrary<T>
const record = (fields: Record<string, string | fc.Arbitrary<unknown>>) => {
  const all = Object.entries(fields).map(([key, one]) => [key, typeof one === 'string' ? fc.constant(one) : one])
  return fc.record(Object.fromEntries(all), { noNullPrototype: true })
}

export function sequences({ document, isFile }: Kind): fc.Arbitrary<Step[]> {
  const isTask = document === 'task'
  const field = fc.constantFrom('colour', 'size', 'first', ...(isTask ? ['second', 'title'] : []))
  const edit = (may: { secret?: boolean; break?: boolean; comment?: boolean }) =>
    weighted<Edit>(
      [6, record({ kind: 'replace', field })],
      [4, record({ kind: 'add', after: fc.constantFrom('colour', 'size') })],
      [1, record({ kind: 'remove' })],
      [may.comment ? 1 : 0, record({ kind: 'comment' })],
      [may.secret ? 3 : 0, record({ kind: 'secret', isNew: fc.boolean() })],
      [may.break ? 2 : 0, record({ kind: 'break', isGrave: fc.boolean() })],
      [may.break ? 2 : 0, record({ kind: 'mend' })],
    )
  const send = record({ kind: 'send', in: fc.constantFrom('header', 'body', 'url') })
  const tab = fc.constantFrom('user', 'user', 'user again', 'colleague')
  const inTab = (action: string, more = {}) => record({ do: action, in: tab, ...more })
  const step = weighted<Step>(
    [16, inTab('forms', { edit: edit({ secret: true, break: true }) })],
    // Only a file keeps comments.
    [isTask ? 12 : 0, inTab('yaml', { edit: edit({ secret: true, break: true, comment: isFile }) })],
    [4, record({ do: 'api', edit: edit({}) })],
    [isFile ? 5 : 0, record({ do: 'file', edit: edit({ break: true, comment: isTask }) })],
    [isTask ? 4 : 0, inTab('forms', { edit: send })],
    [isTask ? 2 : 0, inTab('rename')],
    [isTask ? 2 : 0, inTab('paste')],
    [2, inTab('import')],
    [1, inTab('look')],
    [5, inTab('undo')],
    [2, inTab('redo')],
    [1, inTab('discard')],
    [4, inTab('reload')],
    [2, inTab('reopen')],
    [2, inTab('leave')],
    [10, inTab('wait')],
    [5, inTab('news')],
    [5, inTab('network', { is: fc.constantFrom('fast', 'slow-answers', 'slow-requests', 'down') })],
    [6, inTab('choose', { side: fc.constantFrom('mine', 'theirs') })],
    [5, record({ do: 'pause' })],
    [1, record({ do: 'restart' })],
  )
  const typing = weighted<Omit<Step, 'in'>>(
    [3, record({ do: 'forms', edit: edit({ secret: true, break: true }) })],
    [isTask ? 3 : 0, record({ do: 'yaml', edit: edit({ secret: true, break: true, comment: isFile }) })],
  )
  const interruption = weighted<Omit<Step, 'in'>>([2, typing], [1, record({ do: fc.constantFrom('undo', 'redo') })])
  const write = fc.constantFrom({ do: 'wait' }, { do: 'choose', side: 'mine' }, { do: 'choose', side: 'theirs' })
  const ending = fc.constantFrom({ do: 'reload' }, { do: 'network', is: 'fast' })
  // Single steps would rarely line up to these.
  const conflict = fc
    .tuple(tab, fc.constantFrom('forms', isTask ? 'yaml' : 'forms'), field)
    .map(([name, view, one]) => {
      const both = { kind: 'replace', field: one }
      return [
        { do: view, in: name, edit: both },
        { do: 'api', edit: both },
        { do: 'wait', in: name },
      ]
    })
  const duringWrite = fc
    .tuple(tab, typing, write, fc.nat(1), interruption, ending)
    .map(([name, first, action, delivered, second, last]) => {
      const slow = [{ do: 'network', is: 'slow-answers' }, action, ...Array(delivered).fill({ do: 'deliver' })]
      return [first, ...slow, second, last].map((one) => ({ ...one, in: name }))
    })
  const savedSecrets = fc.tuple(tab, send).map(([name, sent]) => {
    const type = (one: object) => ({ do: 'forms', edit: one })
    const saved = [type({ kind: 'secret', isNew: true }), type(sent as Edit), { do: 'wait' }]
    const unsaved = [type({ kind: 'break', isGrave: true }), { do: 'rename' }, { do: 'reload' }]
    return [...saved, ...unsaved, type({ kind: 'mend' }), { do: 'wait' }].map((one) => ({ ...one, in: name }))
  })
  const part = weighted<Step[]>([12, fc.tuple(step)], [1, conflict], [1, duringWrite], [isTask ? 1 : 0, savedSecrets])
  return fc.array(part, { minLength: 1, maxLength: 20, size: 'max' }).map((parts) => parts.flat())
}

interface Tab {
  name: TabName
  page: Page
  screen: Screen
  session: Storage
  /** The secrets that were typed since the page was loaded, by name. */
  secrets: Map<string, string>
}

const missingIn = (text: string, markers: Iterable<string>): string[] =>
  [...markers].filter((one) => !text.includes(one))

/** Executes steps, and knows what the users have typed and still expect to find. */
export class Model {
  readonly #evaluate: Evaluate
  readonly #kind: Kind
  readonly #place: Place
  readonly #tabs = new Map<TabName, Tab>()
  readonly #browsers = { user: new Browser(), colleague: new Browser() }
  /** Each marker that was typed, with those who have replaced or undone it. */
  readonly #typed = new Map<string, Set<string>>()
  /** Also those who have brought it back since. A tab that has had no news may still show what they had removed. */
  readonly #onceRemoved = new Map<string, Set<string>>()
  /** The values that were typed for a secret that is stored. The store must have one of them while it has the name. */
  readonly #storedSecrets = new Map<string, string[]>()
  /** The values of stored secrets by the names that they were given since. */
  readonly #renamed = new Map<string, string>()
  #id = ''
  #edits = 0

  constructor(evaluate: Evaluate, kind: Kind, place: Place) {
    ;[this.#evaluate, this.#kind, this.#place] = [evaluate, kind, place]
  }

  /** Throws at the first step after which something is lost. */
  async run(steps: readonly Step[]): Promise<void> {
    this.#id = await this.#place.renew()
    const { document, secrets } = await this.#place.read()
    this.#noteEdit('', '', document)
    this.#storedSecrets.set(TOKEN, secretsIn(secrets))
    for (const step of steps) await this.#step(step)
    await this.#finish()
  }

  async #step(step: Step): Promise<void> {
    if ('in' in step) {
      const tab = this.#tabs.get(step.in) ?? (await this.#open(step.in))
      await this.#inTab(tab, step)
      await this.#tabs.get(step.in)!.page.settle()
    } else if ('edit' in step) await this.#editOutside(step.do, step.edit)
    else if (step.do === 'pause') await this.#pause()
    else await this.#restart()
    await this.#check(JSON.stringify(step))
  }

  async #inTab(tab: Tab, step: Extract<Step, { in: TabName }>): Promise<unknown> {
    const { name, page, screen } = tab
    switch (step.do) {
      case 'forms':
      case 'yaml':
        return this.#type(tab, step.do, step.edit)
      case 'rename':
        return this.#rename(tab)
      case 'paste':
      case 'import':
        return this.#import(tab, step.do)
      case 'undo':
      case 'redo':
      case 'discard':
        return this.#undo(tab, step.do)
      case 'reload':
        return this.#open(name, tab.session)
      case 'reopen':
        return this.#open(name)
      case 'leave':
        page.network = 'fast'
        screen.leave()
        await page.settle()
        return screen.enter()
      case 'wait':
        screen.save()
        return page.wait()
      case 'deliver':
        return page.deliver()
      case 'news':
        return this.#news(tab)
      case 'network':
        return (page.network = step.is)
      case 'choose':
        return screen.choose(step.side)
      case 'look':
    }
  }

  #serverOf(name: TabName) {
    return this.#place.servers[name.startsWith('colleague') ? 1 : 0]
  }

  async #open(name: TabName, session = new Storage()): Promise<Tab> {
    this.#close(name)
    const browser = this.#browsers[name.startsWith('colleague') ? 'colleague' : 'user']
    const page = new Page(this.#evaluate, () => this.#serverOf(name).api, browser, session)
    const screen = page.screens.open(page.bridge, TEXTS, this.#kind.document, this.#id)
    const tab = { name, page, screen, session, secrets: new Map() }
    this.#tabs.set(name, tab)
    await page.settle()
    return tab
  }

  #close(name: TabName): void {
    // The user has replaced the old value, and no draft may hold the new one. The screen asks for it.
    if (this.#tabs.get(name)?.secrets.has(TOKEN)) this.#storedSecrets.delete(TOKEN)
    this.#tabs.get(name)?.page.close()
    this.#tabs.delete(name)
  }

  async #type({ name, page, screen, secrets }: Tab, view: 'forms' | 'yaml', edit: Edit): Promise<void> {
    screen.show(view)
    await page.settle()
    const [n, forms, text] = [++this.#edits, screen.forms(), screen.text()]
    const shown = (): string => (view === 'forms' ? JSON.stringify(forms!.all) : editText(text!, edit, n))
    if ((view === 'forms' ? forms : text) === null) return
    const before = view === 'forms' ? shown() : text!
    if (view === 'forms') editForms(forms!, edit, n)
    const after = shown()
    if (view === 'yaml' && after !== before) screen.type(after)
    this.#noteEdit(name, before, after)
    if (edit.kind !== 'secret') return
    const value = secret(n)
    secrets.set(secretName(edit.isNew, n), value)
    if (!edit.isNew) this.#storedSecrets.get(TOKEN)?.push(value)
  }

  async #rename({ name, page, screen, secrets }: Tab): Promise<void> {
    screen.show('forms')
    await page.settle()
    const forms = screen.forms()
    const row = forms?.secrets.findLast((one) => markersIn(one.name, 'key').length > 0)
    if (row === undefined) return
    const [from, to] = [row.name, marker('key', ++this.#edits)]
    const value = this.#renamed.get(from) ?? this.#storedSecrets.get(from)?.[0]
    // A tab that has not heard the answer to its write takes the secret for unsaved, and asks for it after a reload.
    if (value !== undefined && row.value !== '' && page.network === 'fast') this.#renamed.set(to, value)
    forms!.rename!(row, to)
    secrets.delete(from)
    this.#noteEdit(name, from, to)
  }

  /** Notes what is new in a text as typed, and what is gone as replaced. */
  #noteEdit(user: string, before: string, after: string): void {
    for (const one of missingIn(after, markersIn(before))) this.#noteRemoved(one, user)
    for (const one of missingIn(before, markersIn(after))) this.#typed.set(one, new Set())
  }

  #noteRemoved(one: string, user: string): void {
    this.#typed.get(one)?.add(user)
    this.#onceRemoved.getOrInsert(one, new Set()).add(user)
  }

  async #import({ name, page, screen, secrets }: Tab, action: 'paste' | 'import'): Promise<void> {
    page.network = 'fast'
    screen.show('forms')
    await page.settle()
    if (screen.forms() === null) return
    const [n, isTask] = [++this.#edits, this.#kind.document === 'task']
    const text = action === 'paste' ? commandOf(n) : isTask ? JSON.stringify(taskOf(n)) : postmanEnvironmentOf(n)
    // A command replaces the request of its step, and a task file the whole task. An environment is imported into the store.
    const aimedAt = isTask
      ? markersIn(screen.markers().join(), action === 'paste' ? 'second' : undefined)
      : markersIn(screen.markers().join() + (await this.#place.read()).document, 'colour')
    const isAccepted = action === 'import' ? screen.import(text) : screen.paste(text)
    await page.settle()
    if ((await isAccepted) === false) return
    this.#noteEdit(name, aimedAt.join(), text)
    if (action === 'paste' || !isTask) return
    secrets.set(TOKEN, secret(n))
    this.#storedSecrets.get(TOKEN)?.push(secret(n))
  }

  async #undo({ name, page, screen, secrets }: Tab, action: 'undo' | 'redo' | 'discard'): Promise<void> {
    const before = screen.markers().join()
    screen[action]()
    const after = screen.markers().join()
    await page.settle()
    const undone = missingIn(after, markersIn(before))
    this.#require(missingIn(screen.undoList(), undone), `cannot be brought back after ${action}`)
    for (const one of undone) this.#noteRemoved(one, name)
    for (const one of undone) secrets.delete(one)
    for (const one of missingIn(before, markersIn(after))) this.#typed.get(one)?.delete(name)
  }

  async #editOutside(by: 'api' | 'file', edit: Edit): Promise<void> {
    const n = ++this.#edits
    let [before, after] = ['', '']
    const change = (text: string): string => (after = editText((before = text), edit, n))
    try {
      await (by === 'api' ? this.#place.editByApi(change) : this.#place.editFile!(change))
      this.#noteEdit(by, before, after)
    } catch (error) {
      // The program is told that the file is broken.
      if (!this.#kind.isFile || !(error instanceof AppError) || error.code !== 'bad-input') throw error
    }
  }

  async #news({ name, page }: Tab): Promise<void> {
    await this.#serverOf(name).scan()
    if (this.#kind.document === 'task') page.tell('task:changed', { id: this.#id })
    else page.tell('environment:changed', {})
    await page.settle()
  }

  async #pause(): Promise<void> {
    for (const { page, screen } of this.#tabs.values()) {
      page.network = 'fast'
      screen.save()
      await page.wait()
    }
    for (const tab of this.#tabs.values()) {
      await this.#news(tab)
      await tab.page.wait()
      const { document } = await this.#place.read()
      if (tab.screen.isSaved())
        this.#require(missingIn(document, tab.screen.markers()), 'is not stored, but shown as saved after the news')
    }
  }

  async #restart(): Promise<void> {
    const [server] = this.#place.servers
    const pages = [...this.#tabs.values()].flatMap(({ name, page }) => (this.#serverOf(name) === server ? page : []))
    for (const page of pages) {
      page.network = 'down'
      await page.settle()
    }
    await server.restart()
    for (const page of pages) {
      page.network = 'fast'
      await page.settle()
    }
  }

  /** A draft counts only if it opens again. So at the end all tabs crash, and each user opens a new one for each draft. */
  async #finish(): Promise<void> {
    for (const name of this.#tabs.keys()) this.#close(name)
    if (this.#kind.isFile) await this.#step({ do: 'file', edit: { kind: 'mend' } })
    for (const [user, { storage }] of Object.entries(this.#browsers))
      for (const n of Array(storage.length).keys())
        if ((await this.#unseen()).length > 0) await this.#step({ do: 'wait', in: `${user} ${n}` })
    this.#require(await this.#unseen(), 'is in a draft that does not open')
  }

  async #unseen(): Promise<string[]> {
    const { document, copies } = await this.#place.read()
    const shown = [...this.#tabs.values()].flatMap(({ screen }) => screen.markers())
    return missingIn(document + copies + shown.join(), this.#expected())
  }

  #expected(): string[] {
    return [...this.#typed].flatMap(([one, removers]) => (removers.size === 0 ? one : []))
  }

  async #check(step: string): Promise<void> {
    const [stored, tabs] = [await this.#place.read(), [...this.#tabs.values()]]
    const storages = [
      ...Object.values(this.#browsers).map(({ storage }) => storage),
      ...tabs.map(({ session }) => session),
    ]
    const drafts = storages.map(({ text }) => text).join()
    this.#require(secretsIn(drafts), `is in the storage of the browser after ${step}`)
    this.#require((stored.document + stored.copies + stored.secrets).match(/•••/g) ?? [], `is stored after ${step}`)
    const unstored = missingIn(stored.document + stored.copies, this.#expected())
    const open = (): string => tabs.map(({ screen }) => screen.markers().join() + screen.undoList()).join()
    const undrafted = missingIn(drafts, unstored)
    if (undrafted.length > 0) this.#require(missingIn(open(), undrafted), `is lost after ${step}`)
    for (const { name, screen, secrets } of tabs) {
      screen.throwErrors()
      if (!screen.isSaved()) continue
      const shown = screen.markers().filter((one) => this.#onceRemoved.get(one)?.isSubsetOf(new Set([name])) ?? true)
      const values = [...secrets].flatMap(([key, value]) => (key !== TOKEN && this.#hasName(stored, key) ? value : []))
      const lacking = [...unstored.filter((one) => shown.includes(one)), ...missingIn(stored.secrets, values)]
      this.#require(lacking, `is not stored, although "${name}" says "saved" after ${step}`)
    }
    this.#checkSecrets(stored, step)
  }

  #hasName({ document }: Stored, name: string): boolean {
    return document.includes(name) && (name === TOKEN || this.#typed.get(name)?.size === 0)
  }

  /** No screen shows a secret, and no draft has it, so a save could empty it unnoticed. */
  #checkSecrets(stored: Stored, step: string): void {
    for (const { secrets } of this.#tabs.values())
      for (const [name, value] of secrets)
        if (name !== TOKEN && stored.secrets.includes(value)) this.#storedSecrets.set(name, [value])
    for (const [name, value] of this.#renamed)
      if (stored.secrets.includes(`"${name}"`) && !stored.secrets.includes(`"${name}":"${value}"`))
        this.#require([name], `has lost its value by the rename, after ${step}`)
    for (const [name, values] of this.#storedSecrets) {
      if (!this.#hasName(stored, name)) this.#storedSecrets.delete(name)
      else if (!values.some((one) => stored.secrets.includes(one)))
        this.#require([name], `has lost its value after ${step}`)
    }
  }

  #require(wrong: readonly string[], fault: string): void {
    if (wrong.length > 0) throw new Error(`${[...new Set(wrong)].join(', ')} ${fault}`)
  }
}
