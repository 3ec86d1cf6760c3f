// Draws the network and a highlighted journey with Leaflet, without map tiles.
import * as L from 'leaflet';

// A canvas stays fast with thousands of stops. The journey is SVG, in a pane above it.
const map = L.map('map', { renderer: L.canvas({ tolerance: 6 }), zoomSnap: 0, maxZoom: 19 });
map
  .fitWorld()
  .attributionControl.setPrefix(
    'Ignores times, days of service, boarding restrictions and walks between stops.',
  );
const [network, journey] = [L.featureGroup().addTo(map), L.layerGroup().addTo(map)];
map.createPane('journey');
const ABOVE = { renderer: L.svg({ pane: 'journey' }), interactive: false };
const DOT = { color: '#7c8aa5', weight: 1.5, fillColor: '#fff', fillOpacity: 1 };
/** Room for the label of a stop at the edge. style.css limits the size of a label. */
const PADDING = { paddingTopLeft: [70, 80], paddingBottomRight: [70, 30] };
let [stops, routes] = [new Map(), new Map()];

const locate = (ids) => ids.map((id) => stops.get(id).position).filter(Boolean);
const line = (route, patterns, options) =>
  L.polyline(patterns.map(locate), { color: routes.get(route).color, ...options });
/** Leaflet would read a string as HTML. */
const label = ({ name }) => Object.assign(document.createElement('b'), { textContent: name });

/** Repeats the last fit, for a window of another size. */
let refit = () => {};
map.on('resize', () => refit());

function fit(ids, margin) {
  const bounds = L.latLngBounds(locate(ids));
  if (!bounds.isValid()) return;
  refit = () => map.fitBounds(bounds.pad(margin), { ...PADDING, maxZoom: 16, animate: false });
  refit();
}

export function drawNetwork(newStops, newRoutes, onStopClick) {
  [stops, routes] = [newStops, newRoutes];
  const size = stops.size > 400 ? 2 : 4;
  network.clearLayers();
  fit([...stops.keys()], 0);
  for (const { id, patterns } of routes.values())
    line(id, patterns, { weight: size, interactive: false }).addTo(network);
  for (const stop of [...stops.values()].filter(({ position }) => position)) {
    const dot = L.circleMarker(stop.position, { ...DOT, radius: size }).addTo(network);
    dot.bindTooltip(() => label(stop), { direction: 'top' }).on('click', () => onStopClick(stop));
  }
}

/** Marks the chosen stops, and highlights the legs between them, if any. */
export function drawJourney([from, to], legs) {
  const visited = legs.flatMap((leg) => leg.stops);
  journey.clearLayers();
  fit(visited, 0.1);
  for (const leg of legs)
    line(leg.route, [leg.stops], { ...ABOVE, weight: 6, className: 'line' }).addTo(journey);
  for (const position of locate(visited))
    L.circleMarker(position, { ...ABOVE, ...DOT, radius: 5 }).addTo(journey);
  for (const stop of [from, stops.get(legs[1]?.stops[0]), to].filter((end) => end?.position)) {
    L.circleMarker(stop.position, { ...ABOVE, ...DOT, radius: 8, className: 'marker' })
      .bindTooltip(label(stop), { permanent: true, direction: 'top', offset: [0, -8] })
      .addTo(journey);
  }
}
