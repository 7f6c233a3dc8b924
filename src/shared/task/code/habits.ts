import { ADDED_HEADERS, type CollectionTool } from '../collection-headers.ts'
import { BRUNO_ADAPTER, DOT_HTTP_ADAPTER, JMETER_ADAPTER } from '../code-modules.ts'
import { textOfCode } from '../code-parts.ts'
import type { PostmanOrigin, StepCode, WithCode } from '../code.ts'
import { adaptersOf, usedByCode } from './code-mentions.ts'
import { parsedCode } from './parsed-code.ts'

/** How the code of a step behaves. A step of an import keeps the habits of its tool. Only this file knows their signs. */
export interface Habits {
  /** Code sees the request with `{{name}}`, and it is filled in after the scripts. */
  fillsAfterScripts: boolean
  /** After an exception or a syntax error, the other scripts are executed and the request is sent. */
  goesOnAfterException: boolean
  /** `after` is executed without a response too. */
  runsWithoutResponse: boolean
  /** Variables pass from one script to the next as JSON, and `replaceIn` inserts an object as `[object Object]`. */
  passesAsJson: boolean
  /** `pm.variables` prefers a column to a value that code has set in the environment. */
  prefersColumns: boolean
  /** A value from JSON has its type in code, and a long whole number all its digits. */
  keepsTypes: boolean
  /** Code cannot change a row. A value that it sets hides the column of that name until the next row. */
  followsRows: boolean
  /** A test passes unless it throws. */
  ignoresResultOfTest: boolean
  /** `jar().clear(url)` leaves the cookies that are not sent to that very URL. */
  clearsCookiesByPath: boolean
  /** An unknown name in `setNextRequest` ends the iteration without an error. */
  endsAtUnknownNext: boolean
  /** `setNextRequest()` takes back an earlier choice. */
  resetsNext: boolean
  /** An exception in a callback stops nothing. */
  ignoresCallbackErrors: boolean
  /** Requests of code get these headers, unless they have them. */
  addedHeaders: readonly (readonly [name: string, value: string])[]
  /** A form is sent with the type of a form, whichever code has given it. */
  correctsFormType: boolean
  /** Lists and texts have methods of Sugar.js, such as `each`. */
  hasSugar: boolean
  /** A script cannot give a body to a GET. */
  prunesBodies: boolean
  /** Extracted values last as long as their user. */
  keepsVariables: boolean
  /** Code can read the responses that have redirected its request. */
  readsRedirects: boolean
  /** Modules get `require` from an adapter, which resolves names in its own way. */
  resolvesModules: boolean
  /** The step stands for scripts that have no request, so skipping it leaves nothing out. */
  isPlaceholder: boolean
}

type Step = StepCode & { postman?: PostmanOrigin }

/** Returns the habits of each step of a task without scenarios. Without a step: those of shared code and of the flow. */
export function habitsIn(task: WithCode): (step?: Step) => Habits {
  const adapters = adaptersOf(task)
  const isJmeter = adapters.includes(JMETER_ADAPTER)
  const tool = toolOf(task, adapters)
  const hasImports = task.steps?.some(({ postman }) => postman !== undefined) === true
  return (step) => {
    const { postman, before } = step ?? {}
    // Artillery's hooks use Postman's form too. Only a collection lists `added`.
    const [isPostman, isCollection] = [postman !== undefined, postman?.added !== undefined]
    const isOwn = adapters.length === 0 && !(step === undefined ? hasImports : isPostman)
    return {
      keepsTypes: isOwn,
      followsRows: isOwn,
      fillsAfterScripts: isPostman,
      goesOnAfterException: isPostman,
      runsWithoutResponse: isPostman || isJmeter,
      passesAsJson: isPostman,
      prefersColumns: isPostman,
      ignoresResultOfTest: isPostman,
      clearsCookiesByPath: isPostman,
      endsAtUnknownNext: isPostman,
      resetsNext: isCollection,
      ignoresCallbackErrors: isCollection,
      addedHeaders: isCollection ? ADDED_HEADERS[tool] : [],
      correctsFormType: isCollection && tool === 'postman',
      hasSugar: isCollection && tool === 'postman',
      prunesBodies: isCollection,
      keepsVariables: isJmeter,
      readsRedirects: isJmeter,
      resolvesModules: adapters.includes(BRUNO_ADAPTER),
      isPlaceholder: isJmeter && endsBySkipping(textOfCode(before)),
    }
  }
}

function toolOf(task: WithCode, adapters: readonly string[]): CollectionTool {
  if (adapters.includes(BRUNO_ADAPTER)) return 'bruno'
  if (adapters.includes(DOT_HTTP_ADAPTER)) return 'http'
  return usedByCode(task, 'words').includes('insomnia') ? 'insomnia' : 'postman'
}

function endsBySkipping(script = ''): boolean {
  const words = parsedCode(script).parts.at(-1)?.uses.words
  return words !== undefined && words.has('execution.skipRequest') && !words.has('if')
}
