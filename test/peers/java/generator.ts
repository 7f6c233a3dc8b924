import { seededRandom } from '../../../src/main/engine/request/random-values.ts'
import type { Script } from './real-scripts.ts'
import { BEANSHELL, COMMON, GROOVY, type Forms } from './script-forms.ts'

/** Random scripts in BeanShell and Groovy. Each ends by storing all that it has computed. */

const VARIABLES = {
  count: '12',
  id: '9007199254740993',
  price: '19.90',
  name: 'Ada b',
  empty: '',
  // The keys are sorted, because Groovy 2.4 sorts them and later versions do not.
  body: '{"items":[{"id":7,"name":"Tée","price":1.50},{"id":0,"name":"","price":2}],"next":null,"total":12345678901}',
}
const START = `import java.util.regex.Matcher;
import java.util.regex.Pattern;
long twice(long value) { return value * 2; }
int n = 5; long big = 4000000000L; double share = 0.75; String s = "b, c";
String[] parts = "x,12,b".split(",");
List list = new ArrayList(); Map map = new HashMap();
list.add("b"); list.add(7); map.put("b", 1);`
const START_OF_GROOVY = `import groovy.json.*
def json = new JsonSlurper().parseText(vars.get('body'))`
const END = 'vars.put("end", "" + n + " " + big + " " + share + " " + s + " " + list + " " + map);'
const STATEMENTS = 7
const DEPTH = 4

/** Odd seeds give BeanShell. A `${NAME}` of one of the variables is for JMeter to replace. */
export function generateScript(seed: number): Required<Script> {
  const isGroovy = seed % 2 === 0
  const own = isGroovy ? GROOVY : BEANSHELL
  let draws = 0
  const random = (): number => seededRandom(seed, ++draws)
  const write = (kind: string, depth: number): string => {
    const last = formsOf(`${kind}0`, own)
    const forms = last.length > 0 && (depth <= 0 || random() < 0.2) ? last : formsOf(kind, own)
    const form = forms[Math.floor(random() * forms.length)]!
    return form.replaceAll('@', String(draws)).replace(/#(\w+)/g, (_, inner: string) => write(inner, depth - 1))
  }
  const statements = Array.from({ length: STATEMENTS }, () => write('statement', DEPTH))
  const text = [...(isGroovy ? [START_OF_GROOVY] : []), START, ...statements, END].join('\n')
  return { language: isGroovy ? 'groovy' : 'beanshell', text, variables: VARIABLES }
}

function formsOf(kind: string, own: Forms): string[] {
  return [COMMON[kind], own[kind]].flatMap((forms) => forms?.split(/ ¦ |\n\s*/) ?? [])
}
