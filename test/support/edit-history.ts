import { EditedDocument } from '../../src/renderer/src/stores/documents/document.ts'
import { editInForm, snapshotOf } from '../../src/renderer/src/stores/documents/form.ts'
import { stubStorage } from './browser-storage.ts'

/** Undo and Redo of a reactive form that is never saved. @param onShow is called when they have changed the form. */
export function editHistory<Form extends object>(form: Form, onShow?: () => void) {
  stubStorage('localStorage')
  const source = { key: () => 'form', withoutSecrets: (value: Form) => value, saveAfterMs: null }
  const edited = new EditedDocument<Form>(source as never, { value: snapshotOf(form), version: null })
  edited.close()
  editInForm(form, () => edited, { onShow: (changed) => changed && onShow?.() })
  return edited
}
