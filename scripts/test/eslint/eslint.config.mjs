import js from '@eslint/js'
import { defineConfig } from 'eslint/config'
import globals from 'globals'
import typescript from 'typescript-eslint'

export default defineConfig(
  js.configs.recommended,
  typescript.configs.recommended,
  { files: ['**/*.jsx'], languageOptions: { parserOptions: { ecmaFeatures: { jsx: true } } } },
  { languageOptions: { globals: { ...globals.node, ...globals.browser } } },
  // Outside web/, a .js file is a CommonJS module, as Serverless expects of its plugins.
  { files: ['**/*.{js,cjs}'], ignores: ['web/**/*.js'], rules: { '@typescript-eslint/no-require-imports': 'off' } },
)
