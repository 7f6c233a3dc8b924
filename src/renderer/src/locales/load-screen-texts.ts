import { screenTexts } from '../../../shared/locales/screen-texts.ts'
import { addLanguage } from '../../../shared/locales/translate.ts'
// First, because its texts are replaced here.
import '../../../shared/locales/load-chinese.ts'

/** From here on, every translation in this window has the wording of the screens, also those that shared code makes. */
addLanguage('en', screenTexts.en)
addLanguage('zh-CN', screenTexts['zh-CN'])
