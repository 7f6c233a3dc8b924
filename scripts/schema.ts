// `npm run schema`: writes resources/task.schema.json from src/shared/task/schema/task-schema.ts. Run it after every change of
// the task format.
import { writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { taskFileSchema } from '../src/main/core/task/schema/task-file-schema.ts'

const file = fileURLToPath(new URL('../resources/task.schema.json', import.meta.url))
writeFileSync(file, `${JSON.stringify(taskFileSchema(), null, 2)}\n`)
process.stdout.write(`Wrote ${file}.\n`)
