import { comparisonText } from '../../locales/comparison.ts'
import { differenceText, type DifferenceWords } from '../../locales/difference.ts'
import { overviewText } from '../../locales/overview.ts'
import { runText } from '../../locales/run.ts'
import { targetText } from '../../locales/target.ts'
import { wordsIn } from '../../locales/words.ts'
import type { Language } from '../../messages/message.ts'

const TEXTS = { ...runText, ...comparisonText, ...targetText, ...overviewText, ...differenceText }

/** For reports and the terminal. The screens have these texts among their own. */
export function differenceWords(language: Language): DifferenceWords {
  return wordsIn(language, TEXTS)
}
