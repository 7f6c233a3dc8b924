import { createPinia } from 'pinia'
import {
  computed,
  createRenderer,
  h,
  reactive,
  ref,
  toRefs,
  type Component,
  type Plugin,
  type RendererOptions,
  type VNode,
} from 'vue'
import { createMemoryHistory, createRouter, matchedRouteKey } from 'vue-router'
import { usePaste } from '../../../src/renderer/src/composables/use-paste.ts'
import type { Draft } from '../../../src/renderer/src/editor/draft/draft.ts'
import type { TaskValue } from '../../../src/renderer/src/editor/draft/task-value.ts'
import EditorView from '../../../src/renderer/src/editor/EditorView.vue'
import { rename, settleNames } from '../../../src/renderer/src/editor/names/rename.ts'
import YamlView from '../../../src/renderer/src/editor/YamlView.vue'
import EnvironmentForm from '../../../src/renderer/src/environments/EnvironmentForm.vue'
import EnvironmentsView from '../../../src/renderer/src/environments/EnvironmentsView.vue'
import { BRIDGE, createIpcBridge } from '../../../src/renderer/src/stores/bridge.ts'
import type { EditedDocument } from '../../../src/renderer/src/stores/documents/document.ts'
import { useEnvironments } from '../../../src/renderer/src/stores/environments.ts'
import { useTasks } from '../../../src/renderer/src/stores/tasks.ts'
import type { Bridge } from '../../../src/shared/contract/rpc.ts'
import { markersIn, type Forms } from './edits.ts'

/** The driver: all that the model knows of the screens. It runs the scripts of their components, and draws nothing. */
export interface Screen extends View {
  /** Goes to another screen, and back. */
  leave(): void
  enter(): void
  undo(): void
  redo(): void
  discard(): void
  /** Presses a button of the banner of a conflict, if it is offered. */
  choose(side: 'mine' | 'theirs'): void
  /** All that Undo and Redo can bring back, as a text to search. */
  undoList(): string
  isSaved(): boolean
  /** Throws what a component has thrown. */
  throwErrors(): void
}

/** What differs between tasks and environments. */
interface View {
  show(view: 'forms' | 'yaml'): void
  /** Null while they are not shown. */
  forms(): Forms | null
  text(): string | null
  type(text: string): void
  /** Into the URL of the second step. */
  paste(command: string): void
  /** Returns whether it was accepted. */
  import(file: string): Promise<boolean>
  /** Presses Save, if there is such a button. */
  save(): void
  /** The markers of the document as the user sees it. */
  markers(): string[]
}

interface Mounted extends View {
  render(): VNode
  document(): EditedDocument<unknown> | null
  beforeLeaving(): void
  showsState(): boolean
}

/** The variables of the script of a component. */
// oxlint-disable-next-line typescript/no-explicit-any
type State = Record<string, any>

const nothing = (): null => null
const nodes = { createComment: () => ({}), insert: nothing, remove: nothing, parentNode: nothing, nextSibling: nothing }
const { createApp } = createRenderer(nodes as unknown as RendererOptions)

function withTemplate(component: Component, render: (state: State) => VNode | null): Component {
  return { ...component, render: ({ $ }: State) => render($.setupState) } as Component
}

/** Loads the page of a task or an environment. */
export function open(wire: Bridge, texts: Plugin, kind: 'task' | 'environment', id: string): Screen {
  const on = wire.on as (event: string, listener: (fact: never) => void) => () => void
  const onReset = (listener: () => void) => on('reset', listener)
  const bridge = { ...createIpcBridge(wire), onReset, onConnection: (listener: never) => on('connection', listener) }
  const [isShown, errors] = [ref(true), [] as unknown[]]
  let view!: Mounted
  const app = createApp({
    setup() {
      const stores = [useTasks(), useEnvironments()]
      const load = (): void => stores.forEach((store) => void store.load().catch(nothing))
      for (const store of stores) store.listen()
      onReset(load)
      load()
      view = kind === 'task' ? taskView(id) : environmentView()
      return () => (isShown.value ? view.render() : null)
    },
  })
  app.config.errorHandler = (error) => errors.push(error)
  // Vue warns of routes that are missing here.
  app.config.warnHandler = nothing
  const router = createRouter({ history: createMemoryHistory(), routes: [{ path: '/:any(.*)', component: {} }] })
  app.provide(
    matchedRouteKey,
    computed(() => router.getRoutes()[0]),
  )
  app.use(createPinia()).use(texts).use(router).provide(BRIDGE, bridge).mount({})
  return {
    ...view,
    leave() {
      view.beforeLeaving()
      isShown.value = false
    },
    enter: () => void (isShown.value = true),
    undo: () => void view.document()?.undo(),
    redo: () => void view.document()?.redo(),
    discard: () => view.document()?.discard(),
    choose(side) {
      const document = view.document()
      // The banner shows a refusal.
      if (document?.state === 'conflict' && document.isComplete) void document.choose(side).catch(nothing)
    },
    undoList: () => JSON.stringify([view.document()?.steps.past, view.document()?.steps.future]),
    isSaved: () => view.document()?.state === 'saved' && view.showsState(),
    throwErrors() {
      if (errors.length > 0) throw errors[0]
    },
  }
}

function taskView(id: string): Mounted {
  const { parseText } = usePaste()
  const tasks = useTasks()
  let [editor, yaml]: State[] = []
  const draft = (): Draft => editor!.draft
  const isOpen = (): boolean => draft().document !== null && !draft().isLoading
  const Yaml = withTemplate(YamlView, (state) => ((yaml = state), null))
  const Editor = withTemplate(EditorView, (state) => {
    editor = state
    return isOpen() && draft().page === 'yaml' ? h(Yaml, { draft: draft() }) : null
  })
  return {
    render: () => h(Editor, { id }),
    document: () => draft().document as EditedDocument<unknown> | null,
    beforeLeaving: nothing,
    showsState: () => true,
    show: (view) => void (draft().page = view === 'yaml' ? 'yaml' : 'request'),
    forms() {
      const { name, steps, vars, env } = toRefs(draft().form)
      if (!isOpen()) return null
      return {
        all: reactive({ name, steps, vars, env }),
        variables: vars.value,
        secrets: env.value,
        request: steps.value[0]!.request,
        rename: (row, typed) => (rename(draft().form, row, typed), settleNames(draft().form)),
      }
    },
    text: () => (isOpen() && draft().page === 'yaml' ? yaml!.edit.text : null),
    type: (text) => void (yaml!.edit.text = text),
    paste(command) {
      draft().selected = 1
      void editor!.imports.paste(command)
    },
    import: async (file) => Boolean((tasks.pasted = { ...(await parseText(file))!, updates: id })),
    save: nothing,
    markers: () => (isOpen() ? markersOfTask(draft().document!.value) : []),
  }
}

/** Those of the forms, with the changes of the typed text, and the comments of the file. */
function markersOfTask({ typed, wording, ...forms }: TaskValue): string[] {
  const [text, from] = [typed?.text, typed?.from].map((one) => new Set(markersIn(one ?? '')))
  const ofTask = new Set([...markersIn(JSON.stringify(forms)), ...markersIn(wording ?? '', 'comment')])
  return [...ofTask.difference(from!.difference(text!)).union(text!.difference(from!))]
}

function environmentView(): Mounted {
  const store = useEnvironments()
  let [list, form]: State[] = []
  const document = (): EditedDocument<unknown> | null => list!.shown?.edited ?? null
  const Form = withTemplate(EnvironmentForm, (state) => ((form = state), null))
  const List = withTemplate(EnvironmentsView, (state) => {
    list = state
    return state.shown && h(Form, { environment: state.shown, key: state.shown.key })
  })
  return {
    render: () => h(List),
    document,
    beforeLeaving: () => void list!.saveEdits(),
    // The page shows the error of a broken file in place of an unchanged form.
    showsState: () => store.list.error === null,
    show: nothing,
    forms: () => document() && { all: form!.form, variables: form!.form.variables, secrets: form!.form.secrets },
    text: nothing,
    type: nothing,
    paste: nothing,
    import: (file) => store.importPostman(file).then(Boolean, () => false),
    save: () => void (document() && form!.save()),
    markers: () => markersIn(JSON.stringify(document()?.value ?? null)),
  }
}
