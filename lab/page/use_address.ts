/**
 * Keeps the page's address and the lab's place the same, whichever one changes.
 *
 * @module
 */
import {
  type StateUpdater,
  useCallback,
  useEffect,
  useRef,
} from "preact/hooks";
import { messageOf } from "../../lib/errors.ts";
import { addressOfPlace, type Place, placeIn } from "../run/routes.ts";
import { type Plan } from "../run/plan.ts";

/** The address is written when the place has not changed for so long, in ms. */
const REST = 150;

interface Addressed {
  readonly place: Place | undefined;
  /** The plan that was looked at last, which a short address refers to. */
  readonly last: { readonly current: Plan | undefined };
  setPlace(place: StateUpdater<Place | undefined>): void;
  setTrouble(why: string): void;
}

/** @returns a function that goes to a place, so that "back" returns from it */
export function useAddress(
  { place, last, setPlace, setTrouble }: Addressed,
): (place: Place) => void {
  const here = useRef(place);
  here.current = place;
  const written = useRef<{ readonly address: string; readonly place: Place }>();
  /** Where the lab was when a new address came: it must not overwrite that one. */
  const left = useRef<Place>();
  const isVisit = useRef(false);

  useEffect(() => {
    let newest = 0;
    const open = async (event?: HashChangeEvent) => {
      // Since a link was clicked, the address may have been written again.
      const hash = event ? new URL(event.newURL).hash : location.hash;
      if (hash !== location.hash) history.replaceState(null, "", event?.newURL);
      const turn = ++newest;
      left.current = here.current;
      const { address, place } = written.current ?? {};
      if (hash === address && place === here.current) return setTrouble("");
      try {
        const next = await placeIn(hash, last.current);
        if (turn !== newest) return;
        setPlace(next);
        setTrouble("");
      } catch (error) {
        if (turn !== newest) return;
        setTrouble(`Cannot open this URL: ${messageOf(error)}`);
        setPlace((before) => before ?? { screen: "start" });
      }
    };
    open();
    addEventListener("hashchange", open);
    return () => removeEventListener("hashchange", open);
  }, []);

  useEffect(() => {
    if (place === undefined) return;
    const timer = setTimeout(async () => {
      const address = await addressOfPlace(place);
      if (place !== here.current || place === left.current) return;
      written.current = { address, place };
      if (isVisit.current) history.pushState(null, "", address);
      else if (location.hash !== address) {
        history.replaceState(null, "", address);
      }
      isVisit.current = false;
    }, REST);
    return () => clearTimeout(timer);
  }, [place]);

  return useCallback((place) => {
    isVisit.current = true;
    setPlace(place);
  }, []);
}
