#!/usr/bin/env node
import { runBundle } from '../dist/src/run-bundle.js'

const args = process.argv.slice(2)
const isMember = args[0] === 'node' && args[1] === 'start' && !args.includes('--help') && !args.includes('-h')
runBundle('main', isMember ? 'member' : 'command')
