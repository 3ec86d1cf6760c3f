// The search form, the list of connections, and the status of the build.
// Text from the feed enters the page only as text nodes, never as HTML.
import { drawJourney, drawNetwork } from './map.js';

const $ = (id) => document.getElementById(id);
const count = (n, noun) => `${n.toLocaleString('en-US')} ${noun}${n === 1 ? '' : 's'}`;
const [from, to] = [$('from'), $('to')];
const fold = (text) => text.normalize().toLowerCase().trim();
let [stops, routes, byName, byLabel] = [new Map(), new Map(), new Map(), new Map()];
/** The stops that the text in an input can mean. */
const matches = ({ value }) => byLabel.get(value) ?? byName.get(fold(value)) ?? [];
const chosen = (input) => (matches(input).length === 1 ? matches(input)[0] : undefined);
const link = () => new URLSearchParams(location.hash.slice(1));
const routesOf = (legs) => legs.map((leg) => leg.route);
let builtAt;
let latestSearch = 0;

function element(tag, properties, ...children) {
  const node = Object.assign(document.createElement(tag), properties);
  node.append(...children);
  return node;
}

async function request(path, method) {
  const response = await fetch(`api/${path}`, { method });
  if (!response.ok) throw new Error((await response.json()).error);
  return method ? undefined : await response.json();
}

async function loadNetwork() {
  const network = await request('network');
  for (const [i, route] of network.routes.entries()) {
    // Limit the lightness, so that white and black routes show on a light and on a dark map.
    route.color = `oklch(from ${route.color ?? `hsl(${i * 137.5} 60% 48%)`} clamp(0.45, l, 0.75) c h)`;
  }
  routes = new Map(network.routes.map((route) => [route.id, route]));
  stops = new Map(network.stops.map((stop) => [stop.id, stop]));
  // Stops on opposite sides of a street often share a name, so those also show their id.
  byName = Map.groupBy(network.stops, (stop) => fold(stop.name));
  for (const stop of network.stops) {
    const isShared = byName.get(fold(stop.name)).length > 1;
    stop.label = isShared ? `${stop.name} (${stop.id})` : stop.name;
  }
  network.stops.sort((a, b) => a.label.localeCompare(b.label));
  byLabel = Map.groupBy(network.stops, (stop) => stop.label);
  byName = new Map([...Map.groupBy(network.stops, (stop) => fold(stop.label)), ...byName]);
  $('stops').replaceChildren();
  for (const stop of network.stops) {
    $('stops').append(
      new Option(stop.routes.map((id) => routes.get(id).name).join(', '), stop.label),
    );
  }
  $('summary').textContent = `${count(stops.size, 'stop')} · ${count(routes.size, 'route')}`;
  $('warnings').textContent = network.warnings.join('\n');
  drawNetwork(stops, routes, choose);
  for (const input of [from, to]) input.value ||= linkedStop(input);
  await search();
}

/** Returns the label of the stop that the address names, or its id, for `search` to report. */
function linkedStop(input) {
  const id = link().get(input.id);
  return stops.get(id)?.label ?? id ?? '';
}

async function search() {
  const ends = [from, to].map(chosen);
  const isLinked = [from, to].every((input) => link().get(input.id) === chosen(input)?.id);
  const linkedRoutes = isLinked ? link().getAll('route') : [];
  rememberTrip(linkedRoutes);
  const thisSearch = ++latestSearch;
  const say = (text) => $('results').replaceChildren(element('p', {}, text));
  drawJourney(ends, []);
  const unclear = [from, to].find((input) => input.value && !chosen(input));
  if (unclear) {
    const labels = matches(unclear).map((stop) => stop.label);
    const subject = labels.length > 0 ? `${labels.length} stops are` : 'No stop is';
    return say(
      `${subject} named “${unclear.value}”. Choose ${labels.join(' or ') || 'one of the suggestions'}.`,
    );
  }
  if (!ends[0] || !ends[1]) return say('Choose two stops to see how they connect.');
  if (ends[0] === ends[1]) return say('Choose two different stops.');
  const query = new URLSearchParams({ from: ends[0].id, to: ends[1].id });
  const found = await request(`connections?${query}`).catch((error) => error);
  if (thisSearch !== latestSearch) return;
  if (found instanceof Error) return say(`The search failed: ${found.message}`);
  if (found.length === 0)
    return say(
      'No connection with at most one transfer. A stop nearby, or across the street, may have one.',
    );
  const note = 'Only trips with at most one transfer were tried. More may give a shorter one.';
  const cards = found.map((legs) => card(ends, legs));
  $('results').replaceChildren(...cards, element('p', {}, note));
  const linked = found.findIndex((legs) => routesOf(legs).join('\n') === linkedRoutes.join('\n'));
  (cards[linked] ?? cards[0]).querySelector('input').click();
}

/** Keeps the stops and routes in the address, so that a trip can be reloaded and shared. */
function rememberTrip(routeIds) {
  const ends = [from, to].filter(chosen).map((input) => [input.id, chosen(input).id]);
  const trip = new URLSearchParams([...ends, ...routeIds.map((id) => ['route', id])]);
  history.replaceState(null, '', `#${trip}`);
}

function card(ends, legs) {
  const rows = legs.map((leg) => {
    const { name, description, color } = routes.get(leg.route);
    const row = element(
      'span',
      { className: 'leg', title: description },
      element('b', {}, name),
      element('span', {}, `to ${stops.get(leg.stops.at(-1)).name}`),
      element('small', {}, count(leg.stops.length - 1, 'stop')),
    );
    row.style.setProperty('--route', color);
    return row;
  });
  const radio = element('input', {
    type: 'radio',
    name: 'connection',
    onchange() {
      rememberTrip(routesOf(legs));
      drawJourney(ends, legs);
    },
  });
  const total = count(legs.flatMap((leg) => leg.stops.slice(1)).length, 'stop');
  const title = element('strong', {}, `${total}, ${legs.length === 1 ? 'direct' : 'one transfer'}`);
  return element('label', { className: 'connection' }, radio, title, ...rows);
}

function showStatus({ state, progress, notice = '', error = '', on = 'this machine' }) {
  const isBuilding = state === 'building';
  const fallback = builtAt ? ' Showing the previous result.' : '';
  $('status').textContent = {
    building: progress
      ? `${progress.pass ? `Pass ${progress.pass.index + 1}, ` : ''}${progress.phase}: ${progress.tasks.done} of ${count(progress.tasks.total, 'task')}`
      : 'Reading the feed…',
    ready: `Indexed by Lisping on ${on}`,
    canceled: `Canceled.${fallback}`,
    failed: `The build failed.${fallback}`,
    offline: 'The server is not responding.',
  }[state];
  $('notice').textContent = notice;
  $('error').textContent = error;
  $('rebuild').hidden = isBuilding || state === 'offline';
  $('cancel').hidden = $('progress').hidden = !isBuilding;
  const { done = 0, total = 0 } = (progress?.bytes.total ? progress.bytes : progress?.tasks) ?? {};
  $('progress').value = progress?.fraction ?? done / (total || 1);
}

const events = new EventSource('api/build');
events.onerror = () => showStatus({ state: 'offline' });
events.onmessage = async ({ data }) => {
  const status = JSON.parse(data);
  const isNew = status.builtAt !== undefined && status.builtAt !== builtAt;
  builtAt = status.builtAt;
  showStatus(status);
  if (isNew) await loadNetwork();
};
addEventListener('hashchange', () => {
  if (builtAt === undefined) return; // `loadNetwork` will read the address
  for (const input of [from, to]) input.value = linkedStop(input);
  void search();
});
$('rebuild').onclick = () => request('build', 'PUT');
$('cancel').onclick = () => request('build', 'DELETE');
$('swap').onclick = () => {
  [from.value, to.value] = [to.value, from.value];
  return search();
};
// Search as soon as a suggestion is chosen, but report an unknown name only once it is complete.
$('search').oninput = ({ target }) => chosen(target) && search();
$('search').onchange = ({ target }) => chosen(target) || search();

function choose(stop) {
  if (chosen(from) && !chosen(to)) to.value = stop.label;
  else [from.value, to.value] = [stop.label, chosen(from) ? '' : to.value];
  return search();
}
