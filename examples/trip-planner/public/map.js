// Draws the network as SVG, with zooming, panning and a highlighted journey.
const svg = document.getElementById('map');
const [network, journey, hover] = svg.children;
let routes = new Map();
/** The stops that have coordinates, by id, with `x` and `y` in meters from the first of them. */
let points = new Map();
/** The center of the view, and its meters per pixel. */
let view = { x: 0, y: 0, scale: 1 };

function shape(tag, attributes, ...children) {
  const node = document.createElementNS(svg.namespaceURI, tag);
  for (const [name, value] of Object.entries(attributes)) node.setAttribute(name, value);
  node.append(...children);
  return node;
}

const locate = (ids) => ids.flatMap((id) => points.get(id) ?? []);
const path = (ids) =>
  locate(ids)
    .map(({ x, y }, i) => `${i ? 'L' : 'M'}${x} ${y}`)
    .join('');
const line = (route, patterns) =>
  shape('path', { class: 'line', stroke: routes.get(route).color, d: patterns.map(path).join('') });
/** One path draws all stops, as segments without length, which stays fast for thousands. */
const dots = (ids) =>
  ['ring', 'dot'].map((name) =>
    shape('path', {
      class: name,
      d: locate(ids)
        .map(({ x, y }) => `M${x} ${y}h0`)
        .join(''),
    }),
  );

function marker({ x, y, name }) {
  const node = shape(
    'g',
    { class: 'marker' },
    shape('circle', { r: 7 }),
    shape('text', { y: -14 }, name),
  );
  node.style.translate = `${x}px ${y}px`;
  return node;
}

function show(next) {
  const { x, y, scale } = (view = next);
  const [width, height] = [svg.clientWidth * scale, svg.clientHeight * scale];
  svg.setAttribute('viewBox', `${x - width / 2} ${y - height / 2} ${width} ${height}`);
  svg.style.setProperty('--scale', scale);
}

function fit(places, margin) {
  if (places.length === 0) return;
  const [xs, ys] = ['x', 'y'].map((axis) => Float64Array.from(places, (p) => p[axis]).sort());
  const scale =
    margin *
    Math.max(3, (xs.at(-1) - xs[0]) / svg.clientWidth, (ys.at(-1) - ys[0]) / svg.clientHeight);
  show({ x: (xs[0] + xs.at(-1)) / 2, y: (ys[0] + ys.at(-1)) / 2, scale });
}

export function drawNetwork(stops, newRoutes) {
  const placed = [...stops.values()].filter((stop) => stop.position);
  const [lat0, lon0] = placed[0]?.position ?? [0, 0];
  // A degree of latitude is 111 km, and one of longitude shrinks toward the poles.
  const project = ([lat, lon]) => ({
    x: Math.round((lon - lon0) * 111_000 * Math.cos((lat0 * Math.PI) / 180)),
    y: Math.round((lat0 - lat) * 111_000),
  });
  points = new Map(placed.map((stop) => [stop.id, { ...stop, ...project(stop.position) }]));
  routes = newRoutes;
  network.classList.toggle('dense', points.size > 400);
  network.replaceChildren(
    ...[...routes.values()].map(({ id, patterns }) => line(id, patterns)),
    ...dots([...points.keys()]),
  );
  fit([...points.values()], 1.15);
}

/** Marks the chosen stops, and highlights the legs between them, if any. */
export function drawJourney(ends, legs) {
  const visited = legs.flatMap((leg) => leg.stops);
  const marked = [ends[0]?.id, legs[1]?.stops[0], ends[1]?.id];
  journey.replaceChildren(
    ...legs.map((leg) => line(leg.route, [leg.stops])),
    ...dots(visited),
    ...locate(marked).map(marker),
  );
  network.classList.toggle('dimmed', legs.length > 0);
  fit(locate(visited), 1.6);
}

const pointAt = (event) =>
  new DOMPoint(event.clientX, event.clientY).matrixTransform(svg.getScreenCTM().inverse());

function stopAt(event) {
  const { x, y } = pointAt(event);
  let [nearest, limit] = [undefined, 20 * view.scale];
  for (const point of points.values()) {
    const distance = Math.hypot(point.x - x, point.y - y);
    if (distance < limit) [nearest, limit] = [point, distance];
  }
  return nearest;
}

function zoom(factor, { x, y } = view) {
  const scale = Math.min(Math.max(view.scale * factor, 0.2), 50_000);
  const ratio = scale / view.scale;
  show({ x: x + (view.x - x) * ratio, y: y + (view.y - y) * ratio, scale });
}

let dragged = 0; // pixels since the button was pressed
export function onStopClick(listener) {
  svg.onclick = (event) => dragged < 5 && stopAt(event) && listener(stopAt(event));
}
svg.onpointerdown = () => (dragged = 0);
svg.onpointerleave = () => hover.replaceChildren();
svg.onpointermove = (event) => {
  if (event.buttons === 0)
    return hover.replaceChildren(...[stopAt(event) ?? []].flat().map(marker));
  dragged += Math.hypot(event.movementX, event.movementY);
  show({
    ...view,
    x: view.x - event.movementX * view.scale,
    y: view.y - event.movementY * view.scale,
  });
};
svg.onwheel = (event) => {
  event.preventDefault();
  zoom(1.002 ** event.deltaY, pointAt(event));
};
document.getElementById('zoom-in').onclick = () => zoom(1 / 1.6);
document.getElementById('zoom-out').onclick = () => zoom(1.6);
new ResizeObserver(() => show(view)).observe(svg);
