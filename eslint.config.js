import vue from 'eslint-plugin-vue'
import tseslint from 'typescript-eslint'

const noElectron = {
  paths: [{ name: 'electron', message: 'Only the desktop app and its preload scripts may import electron.' }],
}

/** Checks Vue components and JavaScript. Oxlint (`.oxlintrc.json`) checks TypeScript with the same rules, ten times as fast. */
export default tseslint.config(
  { ignores: ['out/**', 'dist/**', 'coverage/**', '.artifacts/**', '.bench/**'] },
  { files: ['**/*.vue', '**/*.js', '**/*.mjs'], extends: [tseslint.configs.recommendedTypeChecked] },
  ...vue.configs['flat/essential'].map((config) => ({ files: ['{src,test}/renderer/**/*.ts', '**/*.vue'], ...config })),
  { files: ['{src,test}/renderer/**/*.ts'], languageOptions: { parser: tseslint.parser } },
  {
    files: ['**/*.vue'],
    languageOptions: {
      parserOptions: {
        parser: tseslint.parser,
        project: './tsconfig.web.json',
        tsconfigRootDir: import.meta.dirname,
        extraFileExtensions: ['.vue'],
      },
    },
    rules: {
      'no-restricted-imports': ['error', noElectron],
      '@typescript-eslint/consistent-type-imports': 'error',
      '@typescript-eslint/no-unused-vars': ['error', { argsIgnorePattern: '^_', varsIgnorePattern: '^_' }],
      // An implementation of an asynchronous interface may have nothing to wait for.
      '@typescript-eslint/require-await': 'off',
      // The parts of a form are passed as props and edited in place.
      'vue/no-mutating-props': ['error', { shallowOnly: true }],
    },
  },
  // JavaScript has no type information.
  { files: ['**/*.js', '**/*.mjs'], ...tseslint.configs.disableTypeChecked },
)
