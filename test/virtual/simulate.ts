/** `npm run simulate`: runs the simulation of the core, or that of the fleet if the first argument is `fleet`. */

if (process.argv[2] === 'fleet') {
  process.argv.splice(2, 1);
  await import('./fleet/main.js');
} else {
  await import('./simulation/main.js');
}

export {};
