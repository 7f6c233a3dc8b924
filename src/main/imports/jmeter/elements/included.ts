import { msg } from '../../../../shared/messages/en/imports.ts'
import { decodeText } from '../../../../shared/text-encoding.ts'
import type { FilesBeside } from '../../common/files-beside.ts'
import type { PlanNotes } from '../document/plan-notes.ts'
import { Properties } from '../document/plan.ts'
import { readXml, type XmlNode } from '../document/xml.ts'

/** Replaces each Include controller by the elements of the plan that it refers to. */

const MAX_LEVELS = 5
const MAX_FILES = 200

/** Where other plans come from. */
interface Sources {
  files: FilesBeside
  notes: PlanNotes
  /** False where the files of the user are not accessible. */
  canRead: boolean
}

/** Returns the document with the included elements inserted, and the texts of the included plans. */
export function withIncluded(document: XmlNode, sources: Sources): { document: XmlNode; texts: string[] } {
  const texts: string[] = []
  const read = (node: XmlNode): XmlNode | null => {
    const properties = new Properties(node)
    const path = properties.text('IncludeController.includepath').trim()
    const place = node.attributes['testname'] ?? node.tag
    if (!sources.canRead) sources.notes.skip({ what: `${place}: ${path}`, gap: 'write' }, 'file-part')
    const bytes = sources.canRead && texts.length < MAX_FILES ? sources.files.upload(path, place) : null
    if (bytes === null) return null
    const text = decodeText(bytes, path)
    texts.push(text)
    try {
      return readXml(text, msg('import.jmeter'))
    } catch (error) {
      sources.notes.skip({ what: `${place}: ${path}`, gap: 'write' }, 'unreadable', { why: (error as Error).message })
      return null
    }
  }
  const filled = (node: XmlNode, level: number): XmlNode => {
    // Settings stay the same objects, because reading marks them.
    if (node !== document && node.tag !== 'hashTree') return node
    const children = node.children.flatMap((child, i): XmlNode[] => {
      const before = node.children[i - 1]
      const isIncluded = child.tag === 'hashTree' && before?.tag === 'IncludeController'
      if (!isIncluded || before.attributes['enabled'] === 'false' || level > MAX_LEVELS) return [filled(child, level)]
      const other = read(before)
      return [other === null ? child : filled({ ...child, children: elementsIn(other) }, level + 1)]
    })
    return { ...node, children }
  }
  return { document: filled(document, 0), texts }
}

/** The elements of a plan without the test plan or the fragment around them. */
function elementsIn({ children }: XmlNode): XmlNode[] {
  return children.flatMap((node, i): XmlNode[] => {
    const before = children[i - 1]
    const isAround = before === undefined || /^Test(?:Plan|FragmentController)$/.test(before.tag)
    if (node.tag === 'hashTree') return isAround ? elementsIn(node) : [node]
    return node.tag === 'TestPlan' ? variablesOf(node) : node.tag === 'TestFragmentController' ? [] : [node]
  })
}

/** The variables that a test plan defines, as an element of their own. */
function variablesOf(plan: XmlNode): XmlNode[] {
  const defined = plan.children.find(({ attributes }) => attributes['name'] === 'TestPlan.user_defined_variables')
  const element = { tag: 'Arguments', attributes: { testname: 'User Defined Variables' }, text: '' }
  return defined === undefined ? [] : [{ ...element, children: defined.children }]
}
