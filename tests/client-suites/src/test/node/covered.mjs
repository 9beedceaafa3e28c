// Tells in the build's output what a suite has covered.
import { readFileSync } from 'node:fs';

export function covered(client, what) {
  const file = `node_modules/${client}/package.json`;
  console.log(`covered: ${client} ${JSON.parse(readFileSync(file, 'utf8')).version}: ${what}`);
}
