import '../../../shared/locales/load-chinese.ts'
import { targetText } from '../../../shared/locales/target.ts'
import { trendText } from '../../../shared/locales/trend.ts'
import type { Language } from '../../../shared/messages/message.ts'
import { chartText } from '../../../shared/locales/charts.ts'
import { runText } from '../../../shared/locales/run.ts'
import { overviewText } from '../../../shared/locales/overview.ts'
import { differenceText } from '../../../shared/locales/difference.ts'
import { documentText } from './documents.ts'
import { editorText } from './editor.ts'
import { environmentText } from './environments.ts'
import { handOverText } from './hand-over.ts'
import { listText } from './lists.ts'
import { monitorFormText } from './monitor-form.ts'
import { nodeText } from './nodes.ts'
import { recordText } from './record.ts'
import { requestText } from './request.ts'
import { runScreenText } from './runs.ts'
import { shellText } from './shell.ts'
import { stepCodeText } from './step-code.ts'
import { stepText } from './steps.ts'
import { taskFieldText } from './task-fields.ts'
import { codeText } from './code.ts'
import { treeText } from './tree.ts'
import { tracingText } from '../../../shared/locales/tracing.ts'

/** All texts of the screens, in both languages side by side. A missing translation is a type error. */
export const dictionary = {
  ...shellText,
  ...listText,
  ...handOverText,
  ...environmentText,
  ...monitorFormText,
  ...nodeText,
  ...documentText,
  ...editorText,
  ...codeText,
  ...requestText,
  ...stepText,
  ...stepCodeText,
  ...treeText,
  ...taskFieldText,
  ...runText,
  ...overviewText,
  ...differenceText,
  ...runScreenText,
  ...chartText,
  ...targetText,
  ...trendText,
  ...tracingText,
  ...recordText,
} satisfies Texts

export type Texts = Record<string, Record<Language, string>>
export type TextKey = keyof typeof dictionary

/** The texts of one language, in the form that vue-i18n expects. */
export function messagesOf(language: Language): Record<string, string> {
  return Object.fromEntries(Object.entries(dictionary).map(([key, texts]) => [key, texts[language]]))
}
