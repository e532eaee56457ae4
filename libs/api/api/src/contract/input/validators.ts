/**
 * The parts of class-validator that requests need. Its index loads some 300 modules, among them a phone number database, which would double
 * the start of every service.
 */
import type { ValidationOptions } from 'class-validator';
import { ArrayMaxSize as arrayMaxSize } from 'class-validator/cjs/decorator/array/ArrayMaxSize.js';
import { ArrayMinSize as arrayMinSize } from 'class-validator/cjs/decorator/array/ArrayMinSize.js';
import { IsIn as isIn } from 'class-validator/cjs/decorator/common/IsIn.js';
import { ValidateBy as validateBy } from 'class-validator/cjs/decorator/common/ValidateBy.js';
import { ValidateIf as validateIf } from 'class-validator/cjs/decorator/common/ValidateIf.js';
import { Max as max } from 'class-validator/cjs/decorator/number/Max.js';
import { Min as min } from 'class-validator/cjs/decorator/number/Min.js';
import { Matches as matches } from 'class-validator/cjs/decorator/string/Matches.js';
import { IsArray as isArray } from 'class-validator/cjs/decorator/typechecker/IsArray.js';
import { IsBoolean as isBoolean } from 'class-validator/cjs/decorator/typechecker/IsBoolean.js';
import { IsInt as isInt } from 'class-validator/cjs/decorator/typechecker/IsInt.js';
import { IsNumber as isNumber } from 'class-validator/cjs/decorator/typechecker/IsNumber.js';
import { IsObject as isObject } from 'class-validator/cjs/decorator/typechecker/IsObject.js';
import { pendingConstraint } from './pending-constraints.js';

export { getMetadataStorage } from 'class-validator/cjs/metadata/MetadataStorage.js';
export { ValidationTypes } from 'class-validator/cjs/validation/ValidationTypes.js';
export { Validator } from 'class-validator/cjs/validation/Validator.js';

export const ArrayMaxSize = pendingConstraint(arrayMaxSize);
export const ArrayMinSize = pendingConstraint(arrayMinSize);
export const IsIn = pendingConstraint(isIn);
export const ValidateBy = pendingConstraint(validateBy);
export const ValidateIf = pendingConstraint(validateIf);
export const Max = pendingConstraint(max);
export const Min = pendingConstraint(min);
export const Matches = pendingConstraint<[pattern: RegExp, options?: ValidationOptions]>(matches);
export const IsArray = pendingConstraint(isArray);
export const IsBoolean = pendingConstraint(isBoolean);
export const IsInt = pendingConstraint(isInt);
export const IsNumber = pendingConstraint(isNumber);
export const IsObject = pendingConstraint(isObject);
