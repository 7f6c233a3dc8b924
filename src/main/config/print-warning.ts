import { translate } from '../../shared/locales/translate.ts'
import type { Text } from '../../shared/messages/message.ts'
import { terminalLanguage } from './language.ts'

/** Returns the function that prints a warning on stderr, in the language of `--lang` or of the terminal. */
export function warningPrinter({ lang }: { lang?: string } = {}): (text: Text) => void {
  return (text) =>
    void process.stderr.write(
      `warning: ${typeof text === 'string' ? text : translate(terminalLanguage(lang), text, text.text)}\n`,
    )
}
