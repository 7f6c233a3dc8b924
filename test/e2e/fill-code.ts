import type { Locator } from 'playwright-core'

/**
 * Replaces the text of a code editor. Playwright's `fill` selects it only in the DOM, and CodeMirror sometimes restores
 * its own selection, so that the old text stays.
 */
export async function fillCode(editor: Locator, text: string): Promise<void> {
  await editor.press('ControlOrMeta+a')
  await editor.page().keyboard.insertText(text)
}
