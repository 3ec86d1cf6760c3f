// Ends `npm start`. It prints to stderr, so that `npm start -s -- --json` prints only the JSON
// object.
console.error(`Open sim.html to see every task and crash. Then create a project of your own:

  npx lisping init ../shop
`);
